using System.Diagnostics;

namespace AkkaRaft.TestSupport;

/// <summary>The seeds of randomized tests. Each commit has its own inputs, the same in every run.</summary>
internal static class TestSeed
{
    /// <summary>A positive number derived from the hash of HEAD; 1 outside a git repository.</summary>
    public static int OfCommit { get; } = FromHash(Head());

    /// <summary>AKKARAFT_SEED if it is set; otherwise the commit's seed, or a fresh one in a soak.</summary>
    public static ulong OfProperties { get; } = Choose(Environment.GetEnvironmentVariable("AKKARAFT_SEED"),
        isSoak: Environment.GetEnvironmentVariable("AKKARAFT_HUNT") is { Length: > 0 });

    public static ulong Choose(string? variable, bool isSoak)
    {
        if (string.IsNullOrEmpty(variable)) return (ulong)(isSoak ? Random.Shared.Next(1, int.MaxValue) : OfCommit);
        return ulong.TryParse(variable, NumberStyles.None, CultureInfo.InvariantCulture, out var seed)
            ? seed
            : throw new InvalidOperationException($"AKKARAFT_SEED = {variable}: must be a number.");
    }

    public static int FromHash(string? hash) => hash is null ? 1 : Convert.ToInt32(hash[..7], 16) + 1;

    static string? Head()
    {
        if (!ThisMachine.Has(Build.Needs.Git)) return null;
        using var git = Process.Start(new ProcessStartInfo("git", ["-C", RepositoryRoot.Folder, "rev-parse", "HEAD"])
        {
            RedirectStandardOutput = true,
        })!;
        var hash = git.StandardOutput.ReadToEnd();
        git.WaitForExit();
        return git.ExitCode == 0 ? hash : null;
    }
}
