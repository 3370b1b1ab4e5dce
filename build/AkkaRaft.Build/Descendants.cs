using System.Diagnostics;
using System.Text;

namespace AkkaRaft.Build;

/// <summary>
/// Finds, on Linux, all processes that this build has started, by a variable that they inherit. A walk of the process
/// tree would miss those whose parent has ended: paused nodes, for example, and database servers.
/// </summary>
internal sealed class Descendants
{
    // The name is unique, so that a build that a test starts keeps the outer build's variable.
    readonly string _variable = $"AKKARAFT_BUILD_{Guid.NewGuid():N}";

    public Descendants() => Environment.SetEnvironmentVariable(_variable, "1");

    public void Kill()
    {
        if (!OperatingSystem.IsLinux()) return;
        var marker = Encoding.ASCII.GetBytes(_variable);
        foreach (var process in Process.GetProcesses())
        {
            try
            {
                if (File.ReadAllBytes($"/proc/{process.Id}/environ").AsSpan().IndexOf(marker) >= 0) process.Kill();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // It has ended, or belongs to another user.
            }
        }
    }
}
