namespace AkkaRaft.Model;

/// <summary>
/// The failure of a command that needs an index that is being built. It is committed like any other, which proves that
/// no copy of the command is applied, even after a failover. So its client may send it again as a new command.
/// </summary>
internal static class UnfinishedIndex
{
    /// <summary>Stored in logs and snapshots. No exception type has such a name.</summary>
    public const string FailureType = "index unfinished";

    public static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    public static CommandFailure FailureOf(string why) => new(FailureEffect.RolledBack, FailureType, why);
}
