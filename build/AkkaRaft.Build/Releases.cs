namespace AkkaRaft.Build;

/// <summary>The published releases, with which every later build stays compatible (tests/released).</summary>
public static class Releases
{
    /// <summary>Oldest first: major and minor version, the commit, and the newest format that it reads.</summary>
    public static IReadOnlyList<(string Number, string Commit, int Format)> All { get; } =
    [
        ("0.1", "4e755a83c4b0a1d68a71956e593e23fb42489d07", 1),
        ("0.2", "ca6aa1c4952fb3424a1f2ba0e73688cd157b0440", 4),
        ("0.3", "25f1dcc29ddd6372913c97651e1cef7407410624", 5),
        ("0.4", "bb44afb664a9d2482777620ff934e0a5268e95de", 6),
        ("0.5", "382ecf7b43e6b1f4d225dd9e4d3a26d11535a952", 7),
    ];

    /// <summary>Provides a release's programs before the tests start, so no compiler runs beside them.</summary>
    internal static async Task<bool> Build(Shell shell, string commit) =>
        await shell.Run("bash", ["tests/released/build-programs.sh", commit], Console.Error) == 0;
}
