using System.Diagnostics;

namespace AkkaRaft.Tests.Backups;

/// <summary>One run of <c>akkaraft</c> in a process, for what depends on its working folder or environment.</summary>
internal sealed record ToolRun(int ExitCode, string[] Lines, string Errors)
{
    public static async Task<ToolRun> In(string folder, string arguments, params (string, string)[] variables)
    {
        var tool = typeof(Tool.OperatorProgram).Assembly.Location;
        var start = new ProcessStartInfo("dotnet", [tool, .. arguments.Split(' ')])
            { WorkingDirectory = folder, RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var name in start.Environment.Keys.Where(IsForeign).ToList()) start.Environment.Remove(name);
        foreach (var (name, value) in variables) start.Environment[name] = value;
        using var process = System.Diagnostics.Process.Start(start)!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        try
        {
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
        }
        finally
        {
            process.Kill();
        }

        return new ToolRun(process.ExitCode, (await output).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries),
            await errors);
    }

    /// <returns>The lines of stdout.</returns>
    public string[] ShouldExitWith(int code)
    {
        ExitCode.ShouldBe(code, Errors);
        return Lines;
    }

    static bool IsForeign(string variable) => variable.StartsWith("AWS_", StringComparison.Ordinal)
        || variable.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase);
}
