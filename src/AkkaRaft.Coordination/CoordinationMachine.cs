using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination;

/// <summary>
/// The state machine behind <see cref="RaftLocks"/>, <see cref="KeyValueStore"/> and <see cref="RaftLease"/>. Run it
/// with <c>WithRaftCoordination</c>, or without a host like any other.
/// </summary>
/// <remarks>
/// <para>Locks and keys belong to leases. A lease ends by a timer, one duration after the entry that granted or last
/// renewed it. Its owner counts the same duration, less the drift bound, from before it sent that entry. So the owner
/// gives up first.</para>
/// <para>A restore from a backup or a forced recovery may have lost renewals and grants whose owners still run. After
/// one, no older lease is renewed, and no lock is granted until the longest lease of a lock has passed.</para>
/// </remarks>
public sealed class CoordinationMachine : TableStateMachine
{
    internal const string LockFeed = "locks";
    internal const string KeyFeed = "keys";

    /// <summary>
    /// The longest lease of a lock. A constant, since the wait after a restore must cover leases that were lost.
    /// </summary>
    internal static readonly TimeSpan LongestLockLease = TimeSpan.FromMinutes(1);

    readonly Table<long, StoredLease> _leases;
    readonly LockQueues _locks;
    readonly KeySpace _keys;

    /// <summary>Creates an empty machine.</summary>
    public CoordinationMachine()
    {
        _leases = Table<long, StoredLease>("leases");
        _locks = new LockQueues(Table<(string, long), StoredClaim>("lock queues"),
            Table<(long, long), ClaimPlace>("claims"), ChangeFeed<LockChanged>(LockFeed), NextToken);
        _keys = new KeySpace(Table<string, ReadOnlyMemory<byte>>("keys"),
            Table<(long, string), bool>("leased keys"), Cell("used bytes", 0L), Cell("quota", KeyLimits.DefaultQuota),
            ChangeFeed<byte[]>(KeyFeed));
        ReportWaitAfterRestore(LongestLockLease,
            "all locks and leases, which singletons, shards and sharded entities need",
            "A restore or recovery may have lost grants whose holders may still run for a minute.");

        Command((GrantLease grant) => Renew(GroupHistory.Revision, grant.Duration));
        Command((RenewLease renew) => Live(renew.Id) is { } lease && Renew(renew.Id, lease.Duration) != 0);
        Command<EndLease>(End);
        Command((ClaimLock claim) => Claim(claim));
        Command<WithdrawClaim>(withdraw =>
        {
            if (_leases.ContainsKey(withdraw.Lease)) _locks.Withdraw(withdraw);
        });
        Command<ResumeGrants>(_ => _locks.GrantAll());
        Command((byte[] put) => _keys.Put(new PutKey(put), GroupHistory.Revision));
        Command((Transact transact) => _keys.Apply(transact, GroupHistory.Revision, lease => Live(lease) is not null));
        Command<SetQuota>(quota => _keys.SetQuota(quota.Bytes));

        Query((GetGrants get) => new Grants(_locks.GrantedAfterWait(get.Lease), FeedPosition));
        Query((GetHolders get) => new Holders([.. _locks.Holders(get.From).Take(get.Limit)], FeedPosition));
        Query((GetKey get) => _keys.Find(get.Key)?.Bytes.ToArray());
        Query((GetKeys get) => _keys.Page(get, GroupHistory.Revision));
        Query((GetQuota _) => _keys.Quota);
        Query((GetWatchStart get) => new WatchStart(GroupHistory.PositionAfter(
            get.After == 0 && GroupHistory.RestoredAt is null ? GroupHistory.FirstRevision : get.After)));
    }

    static string TimerOf(long lease) => string.Create(CultureInfo.InvariantCulture, $"lease {lease}");

    /// <summary>Finds a lease, unless it predates a restore. Its id is the revision that granted it: a log index plus
    /// an offset that keeps it growing across restores.</summary>
    StoredLease? Live(long id) => id >= GroupHistory.FirstRevision ? _leases.GetValueOrDefault(id) : null;

    long Renew(long id, TimeSpan duration)
    {
        _leases[id] = new StoredLease(duration, GroupHistory.Revision);
        After(duration, TimerOf(id), new EndLease(id), holdAfterRestore: false);
        return id;
    }

    void End(EndLease end)
    {
        if (!_leases.Remove(end.Id)) return;
        CancelTimer(TimerOf(end.Id));
        _locks.WithdrawAll(end.Id);
        _keys.DeleteLeased(end.Id, GroupHistory.Revision);
    }

    ClaimResult Claim(ClaimLock claim)
    {
        if (Live(claim.Lease) is not { } lease || lease.Duration > LongestLockLease)
            return new ClaimResult(ClaimState.LeaseEnded);
        var result = _locks.Claim(claim, GroupHistory.Revision);
        return result.State == ClaimState.Busy && _locks.HolderOf(claim.Name) is { } holder
            ? result with { HolderSeen = Math.Max(holder.Token, _leases[holder.Lease].Renewed) }
            : result;
    }

    /// <summary>The next fencing token: the command's revision, since a command grants a lock at most once.</summary>
    /// <returns>0 during the wait after a restore.</returns>
    long NextToken()
    {
        if (GroupHistory.RestoredAt + LongestLockLease - Entry.GroupClock is not { Ticks: > 0 } wait)
            return GroupHistory.Revision;
        After(wait, "resume grants", new ResumeGrants(), holdAfterRestore: false);
        return 0;
    }
}
