namespace AkkaRaft.Model;

/// <summary>The parts of the errors for nodes and clients that are too old to work with this release.</summary>
internal static class UnsupportedRelease
{
    public const string Name = "a release of AkkaRaft before 0.6";

    public const string UpgradeNodes =
        "Upgrade all nodes to 0.6 first, or stop all of them and start them with this release.";

    public const string UpgradeClient = "Upgrade the client.";

    /// <summary>The oldest release whose nodes and clients work with this one.</summary>
    static readonly Version OldestSupported = new(0, 6);

    public static bool Is(RaftReleaseStatus? release) =>
        !Version.TryParse(release?.Number, out var number) || number < OldestSupported;
}
