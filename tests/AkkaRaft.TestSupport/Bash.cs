using System.Diagnostics;

namespace AkkaRaft.TestSupport;

/// <summary>Runs commands of the manual. <c>akkaraft</c> is the tool beside the tests.</summary>
internal static class Bash
{
    /// <summary>Stops at the first command that fails.</summary>
    public static async Task<(int ExitCode, string Output)> Run(string folder, string commands, int minutes = 3)
    {
        var tool = Path.Combine(AppContext.BaseDirectory, "AkkaRaft.Tool.dll");
        var script = $"exec 2>&1 </dev/null; akkaraft() {{ dotnet '{tool}' \"$@\"; }}\n{commands}";
        using var bash = Process.Start(new ProcessStartInfo("bash", ["-ec", script])
            { WorkingDirectory = folder, RedirectStandardOutput = true })!;
        try
        {
            var output = await bash.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(minutes));
            await bash.WaitForExitAsync();
            return (bash.ExitCode, output);
        }
        finally
        {
            bash.Kill(entireProcessTree: true);
        }
    }

    /// <summary>Returns the output.</summary>
    public static async Task<string> Succeeds(string folder, string commands, int minutes = 3)
    {
        var (exitCode, output) = await Run(folder, commands, minutes);
        exitCode.ShouldBe(0, $"{commands}\n{output}");
        return output;
    }
}
