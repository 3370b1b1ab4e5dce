namespace AkkaRaft.Mutants;

/// <summary>First the test that caught the mutant last, then those of the changed folder, then the cheapest.</summary>
internal sealed class UnitStage(string library) : Stage
{
    static readonly Part[] OfPackage =
    [
        new("FullyQualifiedName~MachineTests", [], IsTimed: false),
        new("FullyQualifiedName!~MachineTests&FullyQualifiedName!~OperatorTests", [], IsTimed: true),
    ];

    static readonly Part[] OfMainLibrary =
    [
        new("FullyQualifiedName~Tests.Consensus&FullyQualifiedName!~Consensus.Properties", ["Consensus"],
            IsTimed: false),
        new("FullyQualifiedName~Tests.Repository.LocalMessagesTests", ["Consensus"], IsTimed: false),
        new("FullyQualifiedName~Tests.Consensus.Properties", ["Consensus"], IsTimed: false),
        new("FullyQualifiedName~Tests.Client|FullyQualifiedName~Tests.StateMachine", ["Client", "StateMachine"],
            IsTimed: true),
        new("FullyQualifiedName~Tests.Collections", ["Collections"], IsTimed: false),
        new("FullyQualifiedName~Tests.Groups.Archive", ["Archive"], IsTimed: true),
        new("FullyQualifiedName~Tests.Transport.Roles", ["Authorization", "Transport"], IsTimed: true),
        new("FullyQualifiedName~Tests.Node", ["Node"], IsTimed: true),
        // The tests of whole groups wait in real time, and together exceed the usual limit.
        new("FullyQualifiedName~Tests.Groups", ["Node"], IsTimed: true) { Longest = TimeSpan.FromMinutes(25) },
        new("FullyQualifiedName~Tests.Serialization|FullyQualifiedName~Tests.Settings", ["Serialization", "Settings"],
            IsTimed: true),
        new("(FullyQualifiedName~Tests.Journals|FullyQualifiedName~Tests.Storage)&FullyQualifiedName!~Postgres",
            ["Journals", "Storage"], IsTimed: true),
    ];

    public override string Name => "unit";

    public override string Project => $"{library}.Tests";

    public override string Library => library;

    public override IReadOnlyList<string> TestFolders => [$"tests/{Project}/", "tests/AkkaRaft.TestSupport/"];

    public override async Task<Verdict> Run(
        Tree tree, Mutant? mutant, string? caughtBy, TimeSpan time, CancellationToken stop)
    {
        var seconds = 0.0;
        if (TestName().Match(caughtBy ?? "") is { Success: true, Value: var test })
        {
            var isTimed = !test.StartsWith("AkkaRaft.Tests.Consensus.", StringComparison.Ordinal);
            var verdict = await Run(tree, mutant, new Part($"FullyQualifiedName={test}", [], isTimed), time, stop);
            if (verdict.Outcome == Outcome.Caught) return verdict;
            seconds = verdict.Seconds;
        }

        var parts = library == SourceChange.MainLibrary ? OfMainLibrary : OfPackage;
        foreach (var part in parts.OrderBy(part => mutant is not null && part.IsAbout(tree, mutant) ? 0 : 1))
        {
            var verdict = await Run(tree, mutant, part, time - TimeSpan.FromSeconds(seconds), stop);
            if (verdict.Outcome == Outcome.Absent)
                throw new MutantsException($"{Project} has no tests \"{part.Filter}\": fix the list of parts.");
            seconds += verdict.Seconds;
            if (verdict.Outcome != Outcome.Survived) return verdict with { Seconds = seconds };
        }

        return new Verdict(Outcome.Survived, "", null, seconds);
    }

    // Tests with real time can fail on a busy machine: such a failure counts when it comes twice.
    async Task<Verdict> Run(Tree tree, Mutant? mutant, Part part, TimeSpan time, CancellationToken stop)
    {
        var first = await Test(tree, mutant, part.Filter, LongHunt, part.Longest, time, stop);
        if (first.Outcome != Outcome.Caught || !part.IsTimed) return first;
        var rest = time - TimeSpan.FromSeconds(first.Seconds);
        if (TestName().Match(first.By) is { Success: true } name)
        {
            var alone = await Test(
                tree, mutant, $"FullyQualifiedName={name.Value}", LongHunt, part.Longest, rest, stop);
            if (alone.Outcome == Outcome.Caught) return first with { Seconds = first.Seconds + alone.Seconds };
            rest -= TimeSpan.FromSeconds(alone.Seconds);
        }

        var again = await Test(tree, mutant, part.Filter, LongHunt, part.Longest, rest, stop);
        return again with { Seconds = again.Seconds + (time - rest).TotalSeconds };
    }

    // Ten times the normal inputs.
    static IReadOnlyDictionary<string, string> LongHunt { get; } =
        new Dictionary<string, string> { ["AKKARAFT_HUNT"] = "10" };

    sealed record Part(string Filter, IReadOnlyList<string> Folders, bool IsTimed)
    {
        /// <summary>A run that takes longer is assumed to hang.</summary>
        public TimeSpan Longest { get; init; } = TimeSpan.FromMinutes(5);

        public bool IsAbout(Tree tree, Mutant mutant) => mutant.Changes.Select(tree.SourceOf)
            .Any(file => Folders.Any(folder => file.StartsWith($"src/AkkaRaft/{folder}/", StringComparison.Ordinal)));
    }
}
