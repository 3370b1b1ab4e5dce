using System.Text.Json;
using AkkaRaft.Build;
using Bullseye;

// PowerShell would expand wildcards in arguments, so build.ps1 passes them as JSON.
const string PowerShellArguments = "AKKARAFT_BUILD_ARGUMENTS";
if (Environment.GetEnvironmentVariable(PowerShellArguments) is { } json)
{
    Environment.SetEnvironmentVariable(PowerShellArguments, null);
    args = JsonSerializer.Deserialize<string[]>(json)!;
    Log.Script = "build.ps1";
}

var (verb, arguments) = args is [var first, .. var rest] ? (first, rest) : ("help", []);
using var shell = new Shell();
var installer = new Installer(shell);
using var progress = new TestProgress();
var tests = new TestRun(shell, installer, progress);
var targets = new Targets();
string[] verbs = ["demo", "test", "smoke", "bench", "soak", "simulate", "mutants", "models", "docs", "pack", "clean"];

targets.Add("launcher", () =>
{
    Log.Note("building; the first time can take five minutes");
    return shell.Build("samples/ClusterLauncher");
});
targets.Add("simulator", () => shell.Build(Soak.Simulator));
targets.Add("mutator", () => shell.Build(TestRun.Mutants));
targets.Add("packages", () => Outputs.Pack(shell, Outputs.ToolPlatforms(arguments)));

targets.Add("demo", ["launcher"],
    () => shell.Dotnet([Shell.Assembly("samples/ClusterLauncher", "launcher"), "demo", .. arguments]));
targets.Add("test", () => tests.Test(arguments));
targets.Add("smoke", () => tests.Smoke());
targets.Add("bench", () => new Benchmarks(shell, installer).Run(arguments));
targets.Add("soak", () => new Soak(shell, installer).Run(arguments));
targets.Add("simulate", ["simulator"], () => shell.Dotnet([Shell.Assembly(Soak.Simulator), .. arguments]));
targets.Add("mutants", ["mutator"], () => tests.Mutate(arguments));
targets.Add("models", () => new Models(shell, installer).Run(arguments));
targets.Add("docs", () => new Site(shell, installer).Run(arguments));
targets.Add("pack", ["packages"], () => Outputs.DropFromNuGetCache(shell));
targets.Add("clean", Outputs.Clean);

try
{
    if (Usage.IsAskedBy(verb, arguments))
    {
        Console.WriteLine(Usage.Text);
        return 0;
    }

    if (!verbs.Contains(verb))
    {
        Console.Error.WriteLine(Usage.Text);
        throw BuildException.Usage($"there is no verb '{verb}'");
    }

    if (verb is "smoke" or "clean" && arguments.Length > 0)
        throw BuildException.Usage($"{verb} takes no arguments");

    // Bullseye prints nothing: scripts read the last line of a verb's own output.
    await targets.RunWithoutExitingAsync([verb], outputWriter: TextWriter.Null, diagnosticsWriter: TextWriter.Null);
    return 0;
}
catch (Exception failure) when (failure.GetBaseException() is BuildException stop)
{
    if (stop.Message.Length > 0) Log.Note(stop.Message);
    return stop.ExitCode;
}
catch (Exception failure) when (failure.GetBaseException() is IOException or UnauthorizedAccessException)
{
    Log.Note(failure.GetBaseException().Message);
    return 1;
}
