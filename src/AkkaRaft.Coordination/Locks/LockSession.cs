using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Coordination.Leases;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination.Locks;

/// <summary>One lease with all lock requests (claims) of a process, so that one log entry renews them.</summary>
internal sealed class LockSession
{
    /// <summary>
    /// After this many renewals without a claim, the lease ends and the group can become quiescent. A claim whose
    /// answer the caller has not taken for as long is withdrawn, because the awaits of a stopped actor never resume.
    /// </summary>
    const int IdleRenewals = 3;

    readonly Lock _gate = new();
    readonly Dictionary<long, Claim> _claims = [];
    readonly Connection _group;
    Task? _ending;
    long _lastRequest;
    int _idleRenewals;
    bool _isClosed;
    bool _isFollowing;

    public LockSession(Connection group, RenewedLease lease)
    {
        (_group, Lease) = (group, lease);
        lease.StartRenewing(OnLost, DropUnused);
    }

    public RenewedLease Lease { get; }

    /// <returns>Null if the session has ended.</returns>
    public Claim? TryOpen()
    {
        lock (_gate)
        {
            if (_isClosed || !Lease.IsValid) return null;
            _idleRenewals = 0;
            return _claims[++_lastRequest] = new Claim(this, _lastRequest);
        }
    }

    /// <summary>Sends a claim. A grant may also come later, by <see cref="Claim.Granted"/>.</summary>
    /// <remarks>
    /// It takes no cancellation: withdrawing a claim that is still in flight leaves a row until the lease ends.
    /// </remarks>
    public Task<ClaimResult> Send(Claim claim, string name, string owner, bool waits) =>
        claim.Sent = _group.Detach(() => Propose(claim, new ClaimLock(Lease.Id, claim.Request, name, owner, waits)));

    /// <summary>Makes a granted claim the caller's to release.</summary>
    /// <returns>False if it has ended.</returns>
    public bool TryTake(Claim claim)
    {
        lock (_gate) return claim.IsTaken = claim.IsValid && claim.UntakenRenewals < IdleRenewals;
    }

    /// <summary>Ends a claim locally, and then in the group. It never fails: if the group cannot be reached, the lease
    /// expires.</summary>
    public Task Withdraw(Claim claim)
    {
        claim.End();
        lock (_gate)
        {
            if (!_claims.Remove(claim.Request)) return Task.CompletedTask;
        }

        if (!Lease.IsValid) _ = EndUnlessHeld();
        return Lease.IsValid && claim.Sent is { } sent
            ? _group.Detach(() => WithdrawSent(claim, sent))
            : Task.CompletedTask;
    }

    /// <summary>Ends a lost lease in the group, except while a holder may still be stopping its work.</summary>
    public Task EndUnlessHeld()
    {
        lock (_gate)
        {
            return _claims.Values.Any(claim => claim.IsTaken) ? Task.CompletedTask
                : _ending ??= _group.Detach(Lease.End);
        }
    }

    async Task<ClaimResult> Propose(Claim claim, ClaimLock command)
    {
        var result = await _group.Propose(command, null, CancellationToken.None).NoContext();
        if (result.State == ClaimState.LeaseEnded) Lease.Lose();
        if (result.State == ClaimState.Granted) claim.Granted.TrySetResult(result.Token);
        if (result.State == ClaimState.Queued && !Interlocked.Exchange(ref _isFollowing, true))
            _ = _group.Detach(FollowGrants);
        return result;
    }

    [SuppressMessage("Design", "CA1031", Justification = "The claimant gets the error, if it still waits.")]
    async Task WithdrawSent(Claim claim, Task<ClaimResult> sent)
    {
        var mayBeInFlight = false;
        try
        {
            if ((await sent.NoContext()).State is not (ClaimState.Granted or ClaimState.Queued)) return;
        }
        catch (Exception error)
        {
            if (error is IRaftFailure { IsSurelyNotApplied: true }) return;
            mayBeInFlight = true;
        }

        var withdraw = new WithdrawClaim(Lease.Id, claim.Request, mayBeInFlight);
        await Lease.TrySend(timeout => _group.Propose(withdraw, timeout, CancellationToken.None)).NoContext();
    }

    /// <returns>Whether the lease is unused too.</returns>
    bool DropUnused()
    {
        List<Claim> abandoned;
        lock (_gate)
        {
            if (_claims.Count == 0) return _isClosed |= ++_idleRenewals >= IdleRenewals;
            abandoned = [.. _claims.Values.Where(claim => claim is { IsTaken: false, IsAnswered: true }
                && ++claim.UntakenRenewals >= IdleRenewals)];
        }

        abandoned.ForEach(claim => _ = Withdraw(claim));
        return false;
    }

    void OnLost()
    {
        List<Claim> claims;
        lock (_gate) (_isClosed, claims) = (true, [.. _claims.Values]);
        claims.ForEach(claim => claim.End());
    }

    [SuppressMessage("Design", "CA1031",
        Justification = "Without the feed no waiter is woken, so all must start again.")]
    async Task FollowGrants()
    {
        while (Lease.IsValid)
        {
            try
            {
                var grants = await _group.QueryWithRetries(new GetGrants(Lease.Id), Lease.Ended).NoContext();
                foreach (var (request, token) in grants.Held) OnGranted(request, token);
                await foreach (var change in
                    _group.Changes<LockChanged>(CoordinationMachine.LockFeed, grants.Position, Lease.Ended).NoContext())
                {
                    if (change.Value is { Holder: { } holder } grant && grant.Lease == Lease.Id)
                        OnGranted(grant.Request, holder.FencingToken);
                }
            }
            catch (ChangesUnavailableException)
            {
                // Read the grants again.
            }
            catch (Exception)
            {
                Lease.Lose();
            }
        }
    }

    void OnGranted(long request, long token)
    {
        Claim? claim;
        lock (_gate) claim = _claims.GetValueOrDefault(request);
        claim?.Granted.TrySetResult(token);
    }
}
