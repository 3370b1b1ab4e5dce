namespace AkkaRaft.Build;

/// <summary>The verb <c>bench</c>.</summary>
internal sealed class Benchmarks(Shell shell, Installer installer)
{
    static readonly string[] Program = ["run", "--project", "benchmarks/AkkaRaft.Benchmarks", "-c", "Release", "--"];

    public async Task Run(string[] arguments)
    {
        if (arguments is ["micro", .. var options])
        {
            // Without one of these BenchmarkDotNet would ask on the terminal which benchmarks to run.
            var isChosen = options.Any(
                option => option.Split('=')[0] is "-f" or "--filter" or "--list" or "--help" or "--version");
            string[] all = isChosen ? [] : ["--filter", "*"];
            await shell.Dotnet(
                [.. Program, "micro", "--", "--artifacts", Path.GetFullPath("artifacts/bench"), .. all, .. options]);
            return;
        }

        if (arguments is not ["floors" or "one" or "fail-over" or "bar", ..]) arguments = ["compare", .. arguments];
        if (!arguments.Any(Usage.IsHelp))
        {
            await installer.Provide(NeedsOf(arguments));
            // The measured child processes are compiled ahead of time (AkkaRaft.Benchmarks.csproj).
            Environment.SetEnvironmentVariable("MakeReadyToRun", "true");
        }

        await shell.Dotnet([.. Program, .. arguments]);
    }

    static Needs NeedsOf(string[] arguments) => arguments[0] switch
    {
        "floors" => Needs.None,
        "compare" => Needs.IpRoute | Needs.Etcd | Needs.Nats
            | (arguments.Contains("--full") ? Needs.PostgreSql : Needs.None),
        _ => Needs.IpRoute
            | (arguments.Intersect(["etcd", "coordination", "delay", "large-values"]).Any() ? Needs.Etcd : Needs.None)
            | (arguments.Intersect(["persistence", "workloads"]).Any() ? Needs.PostgreSql : Needs.None)
            | (arguments.Contains("nats") ? Needs.Nats : Needs.None),
    };
}
