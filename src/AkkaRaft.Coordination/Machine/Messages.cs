namespace AkkaRaft.Coordination.Machine;

// The messages and rows of CoordinationMachine. Their type and member names are stored in logs and snapshots. A
// revision is a log index plus an offset that keeps it growing across restores from a backup.

/// <summary>Creates a lease, and returns its id.</summary>
internal sealed record GrantLease(TimeSpan Duration) : IRaftCommand<long>;

/// <summary>Extends a lease. Returns false if the lease has ended, or is from before a restore.</summary>
internal sealed record RenewLease(long Id) : IRaftCommand<bool>;

/// <summary>Ends a lease: frees its locks and deletes its keys. Sent by its owner or its timer.</summary>
internal sealed record EndLease(long Id);

/// <summary>Requests a lock (a claim). Idempotent, since each lease numbers its requests.</summary>
internal sealed record ClaimLock(long Lease, long Request, string Name, string Owner, bool Waits)
    : IRaftCommand<ClaimResult>;

/// <summary>Releases the lock, or leaves its queue.</summary>
/// <param name="Lease">The lease of the claim.</param>
/// <param name="Request">The number of the claim.</param>
/// <param name="MayBeInFlight">The claim was never answered, so it may still arrive.</param>
internal sealed record WithdrawClaim(long Lease, long Request, bool MayBeInFlight);

/// <summary>From a timer: the wait after a restore is over.</summary>
internal sealed record ResumeGrants;

internal enum ClaimState
{
    Granted,
    Queued,
    Busy,
    LeaseEnded,
}

/// <param name="State">What became of the claim.</param>
/// <param name="Token">The fencing token, if granted.</param>
/// <param name="HolderSeen">If busy: the revision of the holder's last grant or renewal; 0 without a holder.</param>
internal sealed record ClaimResult(ClaimState State, long Token = 0, long HolderSeen = 0);

/// <summary>A change of a lock's holder, in the change feed. A null holder means that the lock is free.</summary>
internal sealed record LockChanged(string Name, long Lease, long Request, LockHolder? Holder);

internal sealed record GetGrants(long Lease) : IRaftQuery<Grants>;

/// <summary>The claims of a lease that were granted after a wait; the others got their token as a result.</summary>
internal sealed record Grants((long Request, long Token)[] Held, ChangePosition Position);

/// <summary>The holders of the locks from this name on.</summary>
internal sealed record GetHolders(string From, int Limit) : IRaftQuery<Holders>;

internal sealed record Holders(LockHolder[] Found, ChangePosition Position);

internal sealed record Transact(KeyCondition[] If, KeyOperation[] Then, KeyOperation[] Else)
    : IRaftCommand<TransactOutcome>;

/// <summary>Either the result, or why nothing was changed.</summary>
internal sealed record TransactOutcome(
    TransactionResult? Result, long EndedLease = 0, KeyQuota? Exceeded = null, bool ReadsTooMuch = false);

internal sealed record SetQuota(long Bytes);

internal sealed record GetQuota : IRaftQuery<KeyQuota>;

/// <summary>Returns the <see cref="StoredKey"/>.</summary>
internal sealed record GetKey(string Key) : IRaftQuery<byte[]?>;

internal sealed record GetKeys(string Prefix, string From, string? Before, int Limit) : IRaftQuery<KeyPage>;

internal sealed record GetWatchStart(long After) : IRaftQuery<WatchStart>;

/// <summary>Where a watch starts in the feed; null if the revision predates a restore or is too high.</summary>
internal sealed record WatchStart(ChangePosition? Position);

/// <param name="Duration">From a renewal to the expiry.</param>
/// <param name="Renewed">The revision of the grant or the last renewal.</param>
internal sealed record StoredLease(TimeSpan Duration, long Renewed);

/// <param name="Lease">The lease of the claim.</param>
/// <param name="Request">The number of the claim.</param>
/// <param name="Owner">The claimant's description of itself.</param>
/// <param name="Token">0 while it waits.</param>
internal sealed record StoredClaim(long Lease, long Request, string Owner, long Token);

/// <summary>Where a claim is queued. One without a name was withdrawn before it arrived.</summary>
internal sealed record ClaimPlace(string? Name, long Ticket);
