using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination.Leases;

/// <summary>
/// A lease as its owner sees it: renewed in the background, and valid until a time on the local clock.
/// </summary>
/// <remarks>
/// The group ends the lease a full duration after it appended the last grant or renewal, which was after this process
/// sent it. Counting from the send, and allowing for drift, the owner's deadline comes first. Once the deadline has
/// passed the lease is lost permanently, even if a late renewal succeeds: the application may already have been
/// notified.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and is canceled with the lease.")]
internal sealed class RenewedLease
{
    /// <summary>The fraction of the duration that the owner relies on. The rest is a margin for a late timer.</summary>
    const double UsableFraction = 0.95;

    const int RenewalsPerValidity = 5;

    readonly Lock _gate = new();
    readonly CancellationTokenSource _ended = new();
    readonly Connection _group;
    readonly TimeSpan _validity;
    long _sentAt;
    bool _isLost;
    ITimer? _deadline;
    Action? _onLost;

    RenewedLease(Connection group, long id, TimeSpan duration, long sentAt) =>
        (_group, Id, _validity, _sentAt) = (group, id, duration * UsableFraction / (1 + group.Options.ClockDriftBound),
            sentAt);

    public long Id { get; }

    /// <summary>Canceled when the lease is lost. Only for this package: its callbacks must not block.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Whether the lease is still held. Reads the clock, so a pause is noticed before any timer.</summary>
    public bool IsValid => Remaining > TimeSpan.Zero;

    TimeSpan Remaining
    {
        get
        {
            lock (_gate) return _isLost ? TimeSpan.Zero : _validity - _group.Time.GetElapsedTime(_sentAt);
        }
    }

    public static async Task<RenewedLease> Grant(Connection group, TimeSpan duration,
        CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < 3; attempt++)
        {
            var sentAt = group.Time.GetTimestamp();
            var id = await group.Propose(new GrantLease(duration), null, cancellationToken).NoContext();
            var lease = new RenewedLease(group, id, duration, sentAt);
            // A grant that waited for an election has too little time left.
            if (lease.Remaining > lease._validity / 2) return lease;
        }

        throw new OverloadedException($"The group takes too long to grant a lease of {duration}, so none is held. "
            + "Retry, or use a longer duration.");
    }

    /// <summary>Starts the renewals.</summary>
    /// <param name="onLost">Called once; it must not block.</param>
    /// <param name="isUnused">Asked before each renewal. True ends the lease.</param>
    public void StartRenewing(Action onLost, Func<bool> isUnused)
    {
        lock (_gate)
        {
            _onLost = onLost;
            _deadline = _group.Time.CreateTimer(_ => Lose(), null, Clamped(Remaining), Timeout.InfiniteTimeSpan);
        }

        _ = _group.Detach(() => Renew(isUnused));
    }

    public void Lose()
    {
        lock (_gate)
        {
            if (_isLost) return;
            _isLost = true;
            _deadline?.Dispose();
        }

        _onLost?.Invoke();
        _ended.Cancel();
    }

    /// <summary>Gives the lease up, and tries once to tell the group. Otherwise it expires.</summary>
    public async Task End()
    {
        Lose();
        try
        {
            await _group.Propose(new EndLease(Id), null, CancellationToken.None).NoContext();
        }
        catch (Exception error) when (error is IRaftFailure)
        {
            // It expires.
        }
    }

    /// <summary>Sends an idempotent command until it is applied, or the lease is lost.</summary>
    /// <returns>Whether it was applied.</returns>
    [SuppressMessage("Design", "CA1031", Justification = "Any other failure gives up the lease, which is always safe.")]
    public async Task<bool> TrySend(Func<TimeSpan, Task> send)
    {
        while (Remaining is { Ticks: > 0 } remaining)
        {
            try
            {
                await send(remaining).NoContext();
                return true;
            }
            catch (Exception error) when (Connection.IsTransient(error))
            {
                await _group.Pause(error, CancellationToken.None).NoContext();
            }
            catch (Exception)
            {
                break;
            }
        }

        Lose();
        return false;
    }

    static TimeSpan Clamped(TimeSpan time) => time > TimeSpan.Zero ? time : TimeSpan.Zero;

    async Task Renew(Func<bool> isUnused)
    {
        do
        {
            await Task.Delay(UntilRenewal(), _group.Time, Ended).NoContext();
            if (IsValid && isUnused()) await End().NoContext();
        }
        while (await TrySend(RenewOnce).NoContext());
    }

    /// <summary>The time to the next multiple of the renewal period, so that a process's renewals batch.</summary>
    TimeSpan UntilRenewal()
    {
        var period = _validity.Ticks / RenewalsPerValidity;
        var sent = _group.Time.GetElapsedTime(_group.Origin, _sentAt).Ticks;
        // Adds a tenth of a period, so that a timer that fired slightly early does not renew twice for one multiple.
        var due = (sent + period + (period / 10)) / period * period;
        return Clamped(new TimeSpan(due) - _group.Time.GetElapsedTime(_group.Origin));
    }

    async Task RenewOnce(TimeSpan timeout)
    {
        var sentAt = _group.Time.GetTimestamp();
        var isRenewed = await _group.Propose(new RenewLease(Id), timeout, CancellationToken.None).NoContext();
        lock (_gate)
        {
            if (isRenewed && IsValid)
            {
                _sentAt = sentAt;
                _deadline!.Change(Clamped(Remaining), Timeout.InfiniteTimeSpan);
                return;
            }
        }

        Lose();
    }
}
