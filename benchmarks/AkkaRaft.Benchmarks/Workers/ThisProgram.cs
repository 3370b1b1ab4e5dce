using System.Diagnostics;

namespace AkkaRaft.Benchmarks.Workers;

/// <summary>Starts nodes and clients, ours and those of all peers in .NET.</summary>
internal static class ThisProgram
{
    // As docs/performance.md advises. Without the first, .NET collects garbage after each 6 MB; without the second,
    // idle pool threads spin before they sleep.
    static readonly (string Name, string Value)[] s_runtime = [("DOTNET_GCgen0size", "0x4000000"),
        ("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0")];

    public static string Runtime =>
        string.Join(" and ", s_runtime.Select(setting => $"{setting.Name}={setting.Value}"));

    /// <summary>The benchmark assembly of another build, for the processes that this async flow starts.</summary>
    public static AsyncLocal<string?> OtherBuild { get; } = new();

    public static ProcessStartInfo WithArguments(params IEnumerable<string> arguments)
    {
        // Under "dotnet run" this is the program itself, else dotnet.
        var start = new ProcessStartInfo(OtherBuild.Value is null ? Environment.ProcessPath! : "dotnet");
        if (Path.GetFileNameWithoutExtension(start.FileName) == "dotnet")
            start.ArgumentList.Add(OtherBuild.Value ?? typeof(ThisProgram).Assembly.Location);
        foreach (var argument in arguments) start.ArgumentList.Add(argument);
        Tune(start);
        return start;
    }

    public static void Tune(ProcessStartInfo start)
    {
        foreach (var (name, value) in s_runtime) start.Environment.TryAdd(name, value);
    }
}
