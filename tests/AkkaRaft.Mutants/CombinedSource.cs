using System.Text;

namespace AkkaRaft.Mutants;

/// <summary>
/// One source file with many mutants in it. Each changed member gets one branch per mutant, and a last branch with its
/// original code. The environment variable <see cref="Variable"/> selects the mutant when the tests start.
/// </summary>
internal sealed class CombinedSource(string original)
{
    public const string Variable = "AKKARAFT_MUTANT";

    const string Selector = $$"""

        file static class ActiveMutant
        {
            public static readonly string Name = System.Environment.GetEnvironmentVariable("{{Variable}}") ?? "";
        }

        """;

    readonly IReadOnlyList<MemberBody> _bodies = MemberBody.AllIn(original);

    string OriginalOutline => field ??= Outline(original, _bodies);

    /// <summary>False if the mutant changes more than members' bodies, such as a constant or a signature.</summary>
    public bool CanHold(string mutated) => Outline(mutated, MemberBody.AllIn(mutated)) == OriginalOutline;

    /// <param name="mutants">The file as each mutant leaves it. <see cref="CanHold"/> must accept each.</param>
    public string With(IEnumerable<(string Name, string Source)> mutants)
    {
        var branches = mutants
            .SelectMany(mutant => MemberBody.AllIn(mutant.Source).Select((body, at) => (mutant.Name, body.Block, at)))
            .Where(branch => branch.Block != _bodies[branch.at].Block)
            // #line puts the mutant's name into the compiler's errors.
            .ToLookup(branch => _bodies[branch.at], branch =>
                $"if (ActiveMutant.Name == \"{branch.Name}\")\n#line 1 \"{branch.Name}\"\n{branch.Block}\n"
                + "#line default\nelse ");
        return Replace(original, _bodies.Where(branches.Contains), body =>
        {
            var choice = $"{{ {string.Concat(branches[body])}{body.Block} }}";
            return body.NeedsGetter ? $"{{ get {choice} }}" : choice;
        }) + Selector;
    }

    static string Outline(string source, IEnumerable<MemberBody> bodies) =>
        BareCode.Of(Replace(source, bodies, _ => "{}"));

    static string Replace(string source, IEnumerable<MemberBody> bodies, Func<MemberBody, string> replacement)
    {
        var text = new StringBuilder(source);
        foreach (var body in bodies.Reverse())
            text.Remove(body.Span.Start, body.Span.Length).Insert(body.Span.Start, replacement(body));
        return text.ToString();
    }
}
