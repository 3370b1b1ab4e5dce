using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Finds replicas that have diverged. The leader appends an entry at which each one captures its state, collects their
/// digests, and appends the result. Nothing is repaired automatically, because the majority may be the wrong side.
/// </summary>
internal sealed class StateChecks(NodeContext context, ActiveNode node, LeaderWrites writes, PeerLinks peers,
    LeaderHints hints, Agreement agreement, CheckSchedule schedule, ReplicaDigests digests,
    Func<DigestReply, StateDigest> digestForReplay)
{
    /// <summary>
    /// The timeout for a digest, as a multiple of an election timeout plus the leader's hashing time with its pauses.
    /// </summary>
    const int TimeoutFactor = 5;

    /// <summary>Members differ in their types during a rolling deployment, which seldom takes longer.</summary>
    static readonly TimeSpan LongestDeployment = TimeSpan.FromMinutes(15);

    // A client gets a check that began after its request.
    readonly List<(IActorRef Client, long RequestId)> _nextClients = [];
    readonly List<(IActorRef Client, long RequestId)> _clients = [];

    Comparison? _running;
    RaftStateCheck? _ended;
    LogIndex _endedAt;
    bool _awaitsAppend;
    bool _storesDigest;
    (DigestRange Range, TimeSpan Since, TimeSpan Last) _asked;
    (RaftSkippedReplica Replica, TimeSpan Since)? _uncompared;

    /// <summary>A warning if this leader's checks have long been unable to compare a member; else null.</summary>
    public string? Problem => _uncompared is var (replica, since) && Now - since >= LongestDeployment
        && node.State.Configuration.Find(replica.Node) is not null
        ? $"for {Phrase.Time(LongestDeployment)} state checks could not notice a divergence, since node "
        + $"{replica.Node} {replica.Reason}. Run the same build and settings on all members."
        : null;

    RaftStateCheckStatus Status => context.Machine.Check;

    public void OnDigest(DigestReply digest) => _running?.Add(digest);

    public void OnRequest(VerifyRequest request, IActorRef client)
    {
        if (_nextClients.Count < context.Settings.MaxPendingReads) _nextClients.Add((client, request.RequestId));
        else client.Tell(request.Refuse(context.Id, hints.Current, ""));
    }

    public void OnTick()
    {
        if (_running is { } running && running.Range == _asked.Range) Retry(running);
        else if (MayBegin && schedule.IsDue()) Begin();
    }

    public void Advance()
    {
        if (_running is { Result: null } running && running.Range != _asked.Range) Ask(running, since: Now);
        if (_running is { Result: { } result } && writes.MayPropose) Conclude(result);
        // Answer only now, so that the client's next status request shows the result.
        if (_ended is not null && !_awaitsAppend && node.State.Applied >= _endedAt) Answer(_ended);
        if (_nextClients.Count > 0 && MayBegin) Begin();
    }

    public void End()
    {
        _clients.AddRange(_nextClients);
        _nextClients.Clear();
        _running = null;
        Answer(null);
    }

    TimeSpan Now => context.Now.Monotonic;

    bool MayBegin => _running is null && _ended is null && !_awaitsAppend && writes.MayPropose;

    void Begin()
    {
        schedule.OnProposed();
        _clients.AddRange(_nextClients);
        _nextClients.Clear();
        NodeId[] members = [.. node.State.Configuration.Members.Select(member => member.Id)];
        // Decided now: a version that moves the state to tables may be agreed before the check ends.
        _storesDigest = schedule.StoresDigests;
        Append(CheckBegun.Instance, check =>
        {
            // The entry may have waited behind the switch to transactions. No replay reproduces a digest of bytes.
            if (agreement.IsTransactional) _storesDigest = false;
            _running = new Comparison(check, members, Status.EqualAt, beginsWithBytes: agreement.IsTransactional);
            schedule.OnBegun(check.Index);
        });
    }

    void Append(MachineNote note, Action<EntryId> onAppended)
    {
        _awaitsAppend = true;
        writes.Propose([note], appended =>
        {
            _awaitsAppend = false;
            if (appended is { } entry) onAppended(entry);
            else Answer(null);
        });
    }

    void Ask(Comparison running, TimeSpan since)
    {
        _asked = (running.Range, since, Now);
        foreach (var member in running.Awaited)
        {
            if (member == context.Id) digests.OnRequest(running.Range, context.Self);
            else context.Tell(peers.AddressOf(member),
                new DigestRequest(context.Settings.ClusterId, context.Settings.GroupId, running.Range));
        }
    }

    void Retry(Comparison running)
    {
        var timeout = context.Settings.ElectionTimeoutMax;
        if (Now - _asked.Last < timeout / 2) return;
        // Only the leader's own digest shows how long the others may need.
        var isOwnMissing = running.Awaited.Contains(context.Id);
        Ask(running, isOwnMissing ? Now : _asked.Since);
        var isLate = Now - _asked.Since > TimeoutFactor * (timeout + ((1 + Digester.PauseFactor) * digests.Took));
        foreach (var member in running.Awaited.Where(member => member != context.Id))
        {
            if (running.Range == _asked.Range && (isLate || !(Now - peers.HeardAt(member) < 2 * timeout)))
                running.GiveUp(member);
        }
    }

    void Conclude(RaftStateCheck result)
    {
        var status = StatusAfter(result);
        // A replay must not be held to the state of a minority. The leader must be among the majority, because its
        // failure records decide which commands a replay skips.
        var digest = _storesDigest && status.Divergence is null && _running?.Common is { } common
            && result.Compared.Contains(context.Id) && node.State.Quorum.Holds(result.Compared.Contains)
            ? digestForReplay(common)
            : null;
        _running = null;
        _ended = result;
        schedule.OnEnded();
        _uncompared = schedule.RunsInBackground && result.Skipped.FirstOrDefault(IsPersistent) is { } skipped
            ? (skipped, _uncompared?.Since ?? Now)
            : null;
        Append(new CheckEnded(status) { Digest = digest }, entry => _endedAt = entry.Index);
    }

    // A member that is down or catching up is reported elsewhere. The wire carries only the reason's text, and every
    // release begins it with "could not" when capturing or hashing fails.
    static bool IsPersistent(RaftSkippedReplica skipped) => skipped.Reason == ReplicaDigests.NotComparable
        || skipped.Reason.StartsWith("could not", StringComparison.Ordinal);

    RaftStateCheckStatus StatusAfter(RaftStateCheck result)
    {
        var known = Status.Divergence;
        var found = schedule.IsTrusted ? result.Divergence : null;
        // Only a check that includes all nodes of a divergence ends it.
        var sawAll = known?.Replicas.SelectMany(nodes => nodes)
            .All(id => result.Compared.Contains(id) || node.State.Configuration.Find(id) is null) != false;
        var isOver = result.Divergence is null && sawAll;
        // A minority must not become a tie because a member of the majority is down.
        if (!sawAll && found is { Replicas: var sets } && sets[0].Count == sets[1].Count) found = null;
        var divergence = isOver ? null : known;
        if (found is not null) divergence = found with { Index = known?.Index ?? found.Index };
        return new RaftStateCheckStatus(result.Index, result.AreAllEqual ? result.Index : Status.EqualAt, divergence);
    }

    void Answer(RaftStateCheck? result)
    {
        foreach (var (client, requestId) in _clients)
        {
            client.Tell(new VerifyReply(context.Id, result is null ? hints.Nobody : hints.Current, requestId, result),
                context.Self);
        }

        _clients.Clear();
        _ended = null;
    }
}
