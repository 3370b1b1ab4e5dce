using System.ComponentModel;
using System.Reflection;

namespace AkkaRaft.Tests.Repository;

public sealed class PublicApiTests
{
    [Fact]
    public void The_public_API_is_the_approved_one() => PublicApi.ShouldBeAsApproved(typeof(Raft).Assembly);

    [Fact]
    public void All_that_was_released_is_still_there() =>
        PublicApi.MissingSinceRelease(typeof(Raft).Assembly).Where(member => !IsOfIndexes(member)).ShouldBe(
        [
            // It has one more interface.
            "public abstract class RaftException : System.Exception",
        ]);

    /// <summary>Source code binds to the extension methods, and compiled programs to the others.</summary>
    [Fact]
    public void Each_declaration_of_an_index_keeps_its_released_signature()
    {
        var signatures = typeof(TableIndexExtensions).GetMethods(BindingFlags.Public | BindingFlags.Static)
            .ToLookup(method => method.GetParameters()[^1].Name == "source", method => $"{method}");

        signatures[false].ShouldBe(signatures[true].Select(text => text.Replace(", System.String)", ")")),
            ignoreOrder: true);
        signatures[false].Count().ShouldBe(7);
    }

    [Fact]
    public void Completion_hides_the_parts_of_a_status_but_no_record_that_callers_must_name()
    {
        var types = typeof(Raft).Assembly.GetExportedTypes().ToLookup(type =>
            type.GetCustomAttribute<EditorBrowsableAttribute>()?.State == EditorBrowsableState.Never);
        var named = types[false].SelectMany(type => type.GetMethods())
            .Where(method => !method.IsSpecialName && method.Name != "Deconstruct")
            .SelectMany(method => method.GetParameters()).Select(parameter => parameter.ParameterType)
            .SelectMany(type => type.GenericTypeArguments.Append(type));

        types[true].ShouldContain(typeof(RaftPeerStatus));
        types[true].Where(type => !type.IsEnum).Intersect(named).ShouldBeEmpty();
    }

    [Fact]
    public void A_group_has_each_way_to_propose_that_its_client_has()
    {
        ProposalsOf(typeof(RaftGroup)).ShouldBe(ProposalsOf(typeof(RaftClient)), ignoreOrder: true);

        static IEnumerable<string> ProposalsOf(Type type) => type.GetMethods()
            .Where(method => method.Name is "Propose" or "ProposeDetailed").Select(method => $"{method}");
    }

    static bool IsOfIndexes(string member) =>
        member.StartsWith($"{nameof(TableIndexExtensions)} > ", StringComparison.Ordinal);
}
