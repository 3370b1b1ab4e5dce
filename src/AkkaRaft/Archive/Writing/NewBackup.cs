namespace AkkaRaft.Archive;

internal enum BackupState
{
    /// <summary>A restore would find and use it.</summary>
    Confirmed,

    /// <summary>Not so far. Another backup would fare the same, so none is taken before the scheduled time.</summary>
    Unconfirmed,

    /// <summary>It is gone, or belongs to an earlier chain, so another backup is needed.</summary>
    Lost,
}

/// <summary>
/// A backup that has just been written. It counts only once a restore would find it: the listing must show it, and
/// with an archive the audit must accept it as the chain's base.
/// </summary>
internal sealed class NewBackup(BackupName name, ArchiveChain? takenFor, BackupPlan plan, TimeProvider time)
{
    const string NotRepeated = "The backup is not repeated before its next scheduled time.";

    readonly long _writtenAt = time.GetTimestamp();

    public BackupName Name => name;

    /// <summary>Offers the backup to the audit once it is listed.</summary>
    /// <returns>Its state, and what to tell the operator, if anything.</returns>
    public async Task<(BackupState, string?)> Check(List<BackupName> listed, ArchiveChain? chain,
        CancellationToken cancellation)
    {
        if (!listed.Contains(name)) return await WhyNotListed(cancellation).NoContext();
        if (chain is null) return (BackupState.Confirmed, null);
        chain.Candidate = name;
        if (chain.Verdict is not { } verdict || verdict.Candidate != name) return (BackupState.Unconfirmed, null);
        if (verdict.Base == name) return (BackupState.Confirmed, null);
        return chain != takenFor ? (BackupState.Lost, null) : (BackupState.Unconfirmed,
            $"it cannot be read back as a base of the archive. Check that the nodes may read the store. {NotRepeated}");
    }

    async Task<(BackupState, string?)> WhyNotListed(CancellationToken cancellation)
    {
        if (time.GetElapsedTime(_writtenAt) < 2 * plan.CheckInterval) return (BackupState.Unconfirmed, null);
        try
        {
            await (await plan.Store.Read(name.Name, cancellation).NoContext()).DisposeAsync().NoContext();
        }
        catch (FileNotFoundException)
        {
            return (BackupState.Lost, "the store no longer has it. Find out what has deleted it. The backup is "
                + "repeated in a minute.");
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            // Whether the file exists is unknown, but the listing has worked, and lacks it.
        }

        return (BackupState.Unconfirmed, "the store's listing does not show it, so a restore would not find it. Check "
            + $"the location, and that the nodes may list it. {NotRepeated}");
    }
}
