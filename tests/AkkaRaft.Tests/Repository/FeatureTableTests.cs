using AkkaRaft.Tests.Node;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace AkkaRaft.Tests.Repository;

/// <summary>Keeps the table of features, messages and effects in docs/architecture.md equal to the code.</summary>
public sealed class FeatureTableTests(ITestOutputHelper output) : NodeTestKit(output)
{
    const string Heading = "| feature | its job | messages | effects |";

    [Fact]
    public void It_lists_each_feature_in_order_with_the_messages_and_effects_that_it_takes()
    {
        using var library = ModuleDefinition.ReadModule(typeof(Raft).Assembly.Location);
        var inCode = FeaturesOfANode().Select(feature => library.GetType(feature.FullName)).Select(feature =>
            $"`{feature.Name}` | {TypesTakenBy(feature, nameof(INodeFeature.OnMessage))} | "
            + TypesTakenBy(feature, nameof(INodeFeature.OnEffect)));

        var onPage = RepositoryRoot.Read("docs/architecture.md").Split('\n').SkipWhile(line => line != Heading).Skip(2)
            .TakeWhile(line => line.StartsWith('|')).Select(row => row.Split('|', StringSplitOptions.TrimEntries))
            .Select(cells => $"{cells[1]} | {cells[3]} | {cells[4]}");

        onPage.ShouldBe(inCode);
    }

    // The types for which the compiled hook tests its first argument, or a copy of that in a local variable.
    static string TypesTakenBy(TypeDefinition feature, string hook)
    {
        if (feature.Methods.SingleOrDefault(method => method.Name == hook) is not { } taker) return "";
        taker.Body.SimplifyMacros();
        HashSet<object> copies = [taker.Parameters[0]];
        SortedSet<string> types = new(StringComparer.Ordinal);
        foreach (var load in taker.Body.Instructions.Where(one => one.OpCode.Code is Code.Ldarg or Code.Ldloc))
        {
            if (!copies.Contains(load.Operand)) continue;
            if (load.Next.OpCode == OpCodes.Stloc) copies.Add(load.Next.Operand);
            else if (load.Next.OpCode == OpCodes.Isinst) types.Add($"`{((TypeReference)load.Next.Operand).Name}`");
        }

        types.ShouldNotBeEmpty($"{feature.Name}.{hook} must match its argument by type.");
        return string.Join(", ", types);
    }
}
