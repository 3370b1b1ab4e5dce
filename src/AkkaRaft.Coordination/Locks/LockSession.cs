using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Coordination.Leases;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination.Locks;

/// <summary>One lease with all the claims of a process, so that one entry renews them all.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and is canceled with the lease.")]
internal sealed class LockSession
{
    /// <summary>After so many renewals without a claim the lease ends, and the group can become quiescent.</summary>
    const int IdleRenewals = 3;

    readonly Lock _gate = new();
    readonly Dictionary<long, Claim> _claims = [];
    readonly CancellationTokenSource _ended = new();
    readonly Connection _group;
    long _lastRequest;
    int _idleRenewals;
    bool _isClosed;
    bool _isFollowing;

    public LockSession(Connection group, RenewedLease lease)
    {
        (_group, Lease) = (group, lease);
        lease.Keep(OnLost, CloseIfIdle);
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

    /// <summary>Gives up a claim here first, and then in the group. It never fails: else the lease expires.</summary>
    public Task Withdraw(Claim claim)
    {
        claim.End();
        bool isLast;
        lock (_gate)
        {
            if (!_claims.Remove(claim.Request)) return Task.CompletedTask;
            isLast = _claims.Count == 0;
        }

        // A lost lease is not ended early while a holder may still be stopping its work.
        if (!Lease.IsValid) return isLast ? _group.Detach(Lease.End) : Task.CompletedTask;
        return claim.Sent is { } sent ? _group.Detach(() => WithdrawSent(claim, sent)) : Task.CompletedTask;
    }

    async Task<ClaimResult> Propose(Claim claim, ClaimLock command)
    {
        var result = await _group.Propose(command, null, CancellationToken.None);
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
            if ((await sent).State is not (ClaimState.Granted or ClaimState.Queued)) return;
        }
        catch (Exception error)
        {
            if (error is IRaftFailure { IsSurelyNotApplied: true }) return;
            mayBeInFlight = true;
        }

        var withdraw = new WithdrawClaim(Lease.Id, claim.Request, mayBeInFlight);
        await Lease.TrySend(timeout => _group.Propose(withdraw, timeout, CancellationToken.None));
    }

    bool CloseIfIdle()
    {
        lock (_gate) return _isClosed |= _claims.Count == 0 && ++_idleRenewals >= IdleRenewals;
    }

    void OnLost()
    {
        List<Claim> claims;
        lock (_gate) (_isClosed, claims) = (true, [.. _claims.Values]);
        claims.ForEach(claim => claim.End());
        _ended.Cancel();
    }

    [SuppressMessage("Design", "CA1031",
        Justification = "Without the feed no waiter is woken, so all must start again.")]
    async Task FollowGrants()
    {
        while (Lease.IsValid)
        {
            try
            {
                var grants = await _group.QueryPatiently(new GetGrants(Lease.Id), _ended.Token);
                Array.ForEach(grants.Held, OnChanged);
                await foreach (var change in
                    _group.Changes<LockChanged>(CoordinationMachine.LockFeed, grants.Position, _ended.Token))
                    OnChanged(change.Value);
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

    void OnChanged(LockChanged change)
    {
        if (change.Lease != Lease.Id) return;
        Claim? claim;
        lock (_gate) claim = _claims.GetValueOrDefault(change.Request);
        claim?.Granted.TrySetResult(change.Holder!.FencingToken);
    }
}

/// <summary>One attempt to get a lock, and then its ownership.</summary>
internal sealed class Claim(LockSession session, long request)
{
    public LockSession Session => session;

    public long Request => request;

    /// <summary>The fencing token; 0 if the claim ended first.</summary>
    public TaskCompletionSource<long> Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LossSignal Loss { get; } = new();

    /// <summary>For this package alone, so that no callback of the application can delay it.</summary>
    public LossSignal PrivateLoss { get; } = new();

    public Task<ClaimResult>? Sent { get; set; }

    public bool IsValid => !Loss.Token.IsCancellationRequested && session.Lease.IsValid;

    public void End()
    {
        Loss.Set();
        PrivateLoss.Set();
        Granted.TrySetResult(0);
    }
}
