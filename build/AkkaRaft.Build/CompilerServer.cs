using System.Security.Cryptography;
using System.Text;

namespace AkkaRaft.Build;

/// <summary>
/// The C# compiler server of this checkout's test runs. It has its own pipe name, so it starts with the settings of
/// <see cref="TestRun.Tune"/>, and stopping it affects neither other checkouts nor an IDE.
/// </summary>
internal static class CompilerServer
{
    // Short, because the pipe is a Unix socket, whose path has about 100 bytes at most.
    static string PipeName => "akkaraft-"
        + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Environment.CurrentDirectory)))[..16];

    /// <summary>Stops the server after the work, if the user has turned shared compilation off.</summary>
    public static async Task StopAfter(Shell shell, Func<Task> work)
    {
        // Read first, because Use overwrites the variable.
        var mayStayUp = Environment.GetEnvironmentVariable("UseSharedCompilation") != "false";
        try
        {
            await work();
        }
        finally
        {
            if (!mayStayUp) await Stop(shell);
        }
    }

    /// <summary>Makes all child builds use it, also those that tests start. That halves the build time.</summary>
    public static void Use()
    {
        Environment.SetEnvironmentVariable("UseSharedCompilation", "true");
        Environment.SetEnvironmentVariable("SharedCompilationId", PipeName);
    }

    /// <summary>If this fails, the server exits by itself when it has been idle for some minutes.</summary>
    static Task Stop(Shell shell) => shell.Run("dotnet",
        [(string)AppContext.GetData("CompilerServer")!, "-shutdown", $"-pipename:{PipeName}"], TextWriter.Null);
}
