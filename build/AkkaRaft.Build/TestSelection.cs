using System.Text.RegularExpressions;

namespace AkkaRaft.Build;

/// <summary>The tests that the arguments of <c>test</c> select, and their prerequisites.</summary>
/// <param name="Projects">The project files to build and run.</param>
/// <param name="Needs">What to install first.</param>
/// <param name="Part">
/// <see cref="Quick"/>, <c>slow</c>, <c>all</c>, <c>unit</c>, <c>process</c> or <c>portable</c>.
/// </param>
/// <param name="Name">Only tests whose full name contains this text are selected; null selects the whole part.</param>
internal sealed partial record TestSelection(List<string> Projects, Needs Needs, string Part, string? Name)
{
    public const string ProcessTests = "tests/AkkaRaft.Process.Tests/AkkaRaft.Process.Tests.csproj";
    public const string WithoutSmoke = "Category!=Smoke";

    /// <summary>The part of <c>test</c> without arguments: all tests that are not marked as slow.</summary>
    public const string Quick = "quick";

    public const Needs ForProcessTests = Needs.Strace | Needs.IpRoute | Needs.Compose | Needs.Systemd
        | Needs.NpmValidators | Needs.Curl | Needs.DiskImages | Needs.SeaweedFs | Needs.Spin | Needs.History
        | Needs.Azurite | Needs.Aspire;

    public const string LibraryTests = "tests/AkkaRaft.Tests/AkkaRaft.Tests.csproj";
    const string AnalyzerTests = "tests/AkkaRaft.Analyzers.Tests/AkkaRaft.Analyzers.Tests.csproj";

    const Needs ForUnitTests = Needs.Promtool | Needs.OpenSsl;
    const Needs ForIntegrationTests = Needs.PostgreSql | Needs.Chromium | Needs.DocFx | Needs.Nginx;

    // A quick test that needs more is skipped on a fresh machine, which fails CI.
    const Needs ForQuickTests = Needs.OpenSsl | Needs.Curl | Needs.History;

    // The library tests that start a group or PostgreSQL: all in the folder Groups, and others by their trait.
    const string Integration = "FullyQualifiedName~Tests.Groups.|Category=Integration";
    const string NoIntegration = "FullyQualifiedName!~Tests.Groups.&Category!=Integration";

    public static TestSelection Parse(string[] arguments)
    {
        if (arguments is []) return OfPart(Quick);
        var (part, rest) = arguments is ["slow" or "all" or "unit" or "process" or "portable", ..]
            ? (arguments[0], arguments[1..])
            : ("all", arguments);
        var whole = OfPart(part);
        return rest switch
        {
            [] => whole,
            [var name] when TestName().IsMatch(name) => whole.Only(name),
            _ => throw BuildException.Usage("test takes slow, all, unit, process or portable, and then a part of a "
                + $"test's name, such as Class or Class.Method; not '{string.Join(' ', arguments)}'"),
        };
    }

    /// <summary>The expression for <c>dotnet test --filter</c>; null if the whole project runs.</summary>
    public string? FilterOf(string project)
    {
        var ofPart = (project, Part) switch
        {
            (ProcessTests, Quick) => $"{WithoutSmoke}&Category!=Slow",
            (ProcessTests, "slow") => $"{WithoutSmoke}&Category=Slow",
            (_, Quick) => "Category!=Slow",
            (_, "slow") => "Category=Slow",
            (ProcessTests, _) => WithoutSmoke,
            (LibraryTests, "unit") => NoIntegration,
            (LibraryTests, "process") => Integration,
            _ => null,
        };
        if (Name is null) return ofPart;
        return ofPart is null ? $"FullyQualifiedName~{Name}" : $"({ofPart})&FullyQualifiedName~{Name}";
    }

    /// <summary>Leaves out the process tests, and what only they need.</summary>
    public TestSelection WithoutProcessTests() =>
        this with { Projects = [.. Projects.Except([ProcessTests])], Needs = Needs & ~ForProcessTests };

    public string NoMatch() => $"no test{(Part == "all" ? "" : $" of the part {Part}")} has '{Name}' in its name";

    /// <summary>Quick and slow together are all tests, and so are <c>unit</c> and <c>process</c>.</summary>
    static TestSelection OfPart(string part)
    {
        List<string> all =
            [.. Outputs.Projects("tests", "*Tests.csproj"), .. Outputs.Projects("samples", "*Tests.csproj")];
        const Needs ForAll = ForUnitTests | ForIntegrationTests | ForProcessTests;
        return part switch
        {
            Quick => new(all, ForQuickTests, part, null),
            "slow" => new([.. all.Where(project => TestSource.Of(project).Any(source => source.HasSlowTests))],
                ForAll, part, null),
            "unit" => new([LibraryTests, AnalyzerTests], ForUnitTests, part, null),
            "process" => new([.. all.Except([AnalyzerTests])], ForIntegrationTests | ForProcessTests, part, null),
            "portable" => new([.. all.Except([ProcessTests])], ForUnitTests | ForIntegrationTests, part, null),
            _ => new(all, ForAll, part, null),
        };
    }

    TestSelection Only(string name)
    {
        var matches = Projects.SelectMany(TestSource.Of).Where(source => source.CanMatch(name)).ToList();
        var selection = this with
        {
            Projects = [.. matches.Select(source => source.Project).Distinct()],
            Needs = Needs & matches.Aggregate(Needs.None, (needs, source) => needs | source.Needs),
            Name = name,
        };
        return matches.Count > 0 ? selection : throw BuildException.Usage(
            $"{selection.NoMatch()}. The parts are slow, all, unit, process and portable");
    }

    [GeneratedRegex(@"^[\w.+]+$")]
    private static partial Regex TestName();
}
