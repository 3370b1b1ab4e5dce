using System.Text.RegularExpressions;

namespace AkkaRaft.Build;

/// <summary>The one build of a test run. It ends before the first test starts, so it starves no cluster.</summary>
internal sealed partial class TestBuild(Shell shell, TestProgress progress)
{
    const string Solution = "AkkaRaft.sln";

    /// <summary>The process tests start these from their own folders.</summary>
    static readonly string[] StartedPrograms =
        ["samples/Ledger", "samples/Quickstart", "samples/Singleton", "samples/Tickets", "src/AkkaRaft.Tool"];

    /// <summary>The path of a built test project's assembly.</summary>
    public static string AssemblyOf(string project) => Shell.Assembly(FolderOf(project),
        AssemblyName().Match(File.ReadAllText(project)) is { Success: true } name ? name.Groups[1].Value : null);

    /// <summary>
    /// Only the quick part leaves out the analyzers and the benchmarks, and not in CI: there the slow part follows, and
    /// would compile everything again.
    /// </summary>
    public async Task<bool> Everything(TestSelection selection)
    {
        string[] build = selection.Part == TestSelection.Quick && !TestResults.IsCi
            ? Shell.QuickBuild(Outputs.Solution("tests", ProjectsWithoutBenchmarks()))
            // Directory.Build.props turns both off in a submodule or an archive.
            : ["build", Solution, "-c", "Release", "--verbosity", "quiet", "-p:RunAnalyzers=true",
                "-p:TreatWarningsAsErrors=true"];
        if (await progress.Of("build", () => shell.Run("dotnet", build)) != 0) return false;
        if (selection.Projects.Contains(TestSelection.ProcessTests)) ShareWhatIsCompiledAhead(selection.Projects);
        return true;
    }

    public async Task<bool> One(string project) =>
        await progress.Of($"build of {Path.GetFileNameWithoutExtension(project)}",
            () => shell.Run("dotnet", Shell.QuickBuild(project))) == 0;

    public Task<bool> ReleasedPrograms() =>
        progress.Of($"build of release {LastRelease.Number}", () => LastRelease.Build(shell));

    static IEnumerable<string> ProjectsWithoutBenchmarks() => ProjectPath().Matches(File.ReadAllText(Solution))
        .Select(path => path.Groups[1].Value.Replace('\\', '/'))
        .Where(path => !path.StartsWith("benchmarks/", StringComparison.Ordinal));

    static void ShareWhatIsCompiledAhead(List<string> projects)
    {
        var source = Shell.Output(FolderOf(TestSelection.ProcessTests));
        foreach (var folder in projects.Select(FolderOf).Concat(StartedPrograms).Select(Shell.Output))
        {
            if (Directory.Exists(folder)) CompiledAhead.Into(folder, source);
        }
    }

    static string FolderOf(string project) => project[..project.LastIndexOf('/')];

    [GeneratedRegex("\"([^\"]+\\.csproj)\"")]
    private static partial Regex ProjectPath();

    [GeneratedRegex("<AssemblyName>(.+)</AssemblyName>")]
    private static partial Regex AssemblyName();
}
