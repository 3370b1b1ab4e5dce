using System.Diagnostics;
using System.Text;

namespace AkkaRaft.Tests.Groups;

/// <summary>Runs the tool at a terminal, which util-linux's <c>script</c> provides.</summary>
internal static class Terminal
{
    public static string Tool => $"dotnet '{typeof(AkkaRaft.Tool.OperatorProgram).Assembly.Location}'";

    /// <summary>Waits for the tool's question, runs the action, and answers. Returns the exit code.</summary>
    public static async Task<int> Answer(string line, string answer, Func<Task> meanwhile)
    {
        var start = new ProcessStartInfo("script", ["-qec", line, "/dev/null"])
            { RedirectStandardInput = true, RedirectStandardOutput = true, Environment = { ["TERM"] = "dumb" } };
        using var tool = System.Diagnostics.Process.Start(start)!;
        using var patience = new CancellationTokenSource(DeployedGroup.Patience);
        try
        {
            var (shown, next) = (new StringBuilder(), new char[4096]);
            while (!$"{shown}".Contains("Type yes", StringComparison.Ordinal))
            {
                var read = await tool.StandardOutput.ReadAsync(next, patience.Token);
                read.ShouldBePositive($"{shown}");
                shown.Append(next, 0, read);
            }

            await meanwhile();
            await tool.StandardInput.WriteLineAsync(answer);
            await tool.WaitForExitAsync(patience.Token);
            return tool.ExitCode;
        }
        finally
        {
            tool.Kill(entireProcessTree: true);
        }
    }
}
