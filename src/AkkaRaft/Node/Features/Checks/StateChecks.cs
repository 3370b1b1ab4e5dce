using Akka.Actor;
using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Finds replicas that have diverged. The leader appends an entry at which each one captures its state, collects their
/// digests, and appends the result. Nothing is repaired automatically, because the majority may be the wrong side.
/// </summary>
internal sealed class StateChecks(NodeContext context, ActiveNode node, ProposalQueue proposals, PeerLinks peers,
    LeaderHints hints, Agreement agreement, ReplicaDigests digests, MachineStarted machine,
    Func<DigestReply, StateDigest> digestForReplay) : INodeFeature
{
    /// <summary>The pause after a check, as a multiple of its duration: checks use at most 2 % of a core.</summary>
    const int IdleFactor = 50;

    /// <summary>
    /// The timeout for a digest, as a multiple of an election timeout plus the leader's hashing time with its pauses.
    /// </summary>
    const int TimeoutFactor = 5;

    /// <summary>Members differ in their types during a rolling deployment, which seldom takes longer.</summary>
    static readonly TimeSpan LongestDeployment = TimeSpan.FromMinutes(15);

    // A client gets a check that began after its request.
    readonly List<(IActorRef Client, long RequestId)> _nextClients = [];
    readonly List<(IActorRef Client, long RequestId)> _clients = [];

    readonly bool _hasCustomSerializer =
        machine.StateTypes.Concat(machine.Actions.Types).Any(context.Options.Codec.HasCustomSerializer);

    Comparison? _running;
    RaftStateCheck? _ended;
    LogIndex _endedAt;
    bool _awaitsAppend;
    bool _storesDigest;
    bool _isTransactional;
    (DigestRange Range, TimeSpan Since, TimeSpan Last) _asked;
    TimeSpan _idleSince = context.Now.Monotonic;
    TimeSpan _tickedAt = context.Now.Monotonic;
    LogIndex _lastRun;
    LogIndex _lastBegun;
    TimeSpan _uncheckedSince = context.Now.Monotonic;
    bool _isWanted;
    (RaftSkippedReplica Replica, TimeSpan Since)? _uncompared;

    /// <summary>Whether more members share another state than share this replica's.</summary>
    public bool IsInMinority => Status.Divergence is { Replicas: var sets }
        && context.Settings.StateCheck != RaftStateCheckMode.Off && IsOutnumberedIn(sets);

    /// <summary>A warning if this leader's checks have long been unable to compare a member; else null.</summary>
    public string? Problem => _uncompared is var (replica, since) && Now - since >= LongestDeployment
        && node.State.Configuration.Find(replica.Node) is not null
        ? $"for {Phrase.Time(LongestDeployment)} state checks could not notice a divergence, since node "
        + $"{replica.Node} {replica.Reason}. Run the same build and settings on all members."
        : null;

    RaftStateCheckStatus Status => context.Machine.Check;

    bool IsOnByDefault => machine.HasChecksum || machine.TablesSince <= agreement.Version;

    /// <summary>
    /// Whether equal states have equal digests. A snapshot of fields need not: dict.ToList() differs by node.
    /// </summary>
    bool IsTrusted => IsOnByDefault || (machine.HasValueState && (context.Settings.StateCheck == RaftStateCheckMode.On
        || context.Settings.OnHandlerError == RaftHandlerError.FailCommand));

    /// <summary>
    /// Whether the log gets digests, which a replay must reproduce. A false alarm there stops a node, so a
    /// snapshot of fields counts only if the user has promised that it is equal for equal states, and a custom
    /// serializer never.
    /// </summary>
    bool StoresDigests => !_isTransactional && !_hasCustomSerializer && context.Settings.StateCheck switch
    {
        RaftStateCheckMode.Off => false,
        RaftStateCheckMode.On => IsTrusted,
        _ => IsOnByDefault,
    };

    public void OnApplied(EntriesApplied applied)
    {
        _lastRun = LogIndex.Max(_lastRun, applied.Output?.LastRun ?? LogIndex.Zero);
        _isTransactional = applied.IsTransactional;
        Adopt(applied.Check);
    }

    public void OnRestored(SnapshotRestored restored) => Adopt(restored.Check);

    void Adopt(RaftStateCheckStatus status)
    {
        var before = Status.Divergence;
        context.Machine.Check = status;
        if (status.Divergence?.Index == before?.Index) return;
        if (status.Divergence is { } found) context.Log.Error("node {0}: {1}. {2}", context.Id, found, found.Advice);
        else context.Log.Info("node {0}: the replicas that had diverged are equal again", context.Id);
        context.Publish(new Events.DivergenceChanged(status.Divergence));
    }

    /// <summary>Requests a check soon, because this replica may differ from the others.</summary>
    public void RequestCheck() => _isWanted = true;

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is VerifyRequest request) OnRequest(request, sender);
        else if (message is DigestReply digest) _running?.Add(digest);
        else return false;
        return true;
    }

    void OnRequest(VerifyRequest request, IActorRef client)
    {
        if (request.RequestId == 0) _isWanted |= node.State.Role == RaftRole.Leader;
        else if (node.State.Role != RaftRole.Leader || _nextClients.Count >= context.Settings.MaxPendingReads)
            client.Tell(request.Refuse(context.Id, hints.Current, ""));
        else _nextClients.Add((client, request.RequestId));
    }

    public void OnTick()
    {
        SkipPause();
        if (IsUnchecked()) (_isWanted, _uncheckedSince) = (true, Now);
        if (_isWanted && node.State is { Role: RaftRole.Follower, Leader: { } leader })
        {
            _isWanted = false;
            context.Tell(peers.AddressOf(leader),
                new VerifyRequest(context.Settings.ClusterId, context.Settings.GroupId, 0));
        }

        if (_running is { } running && running.Range == _asked.Range) Retry(running);
        else if (MayBegin && IsDue()) Begin();
    }

    public void AfterMessage()
    {
        if (_running is { Result: null } running && running.Range != _asked.Range) Ask(running, since: Now);
        if (_running is { Result: { } result } && proposals.MayPropose) End(result);
        // Answer only now, so that the client's next status request shows the result.
        if (_ended is not null && !_awaitsAppend && node.State.Applied >= _endedAt) Answer(_ended);
        if (_nextClients.Count > 0 && MayBegin) Begin();
    }

    public void OnLeadershipLost(string why)
    {
        _clients.AddRange(_nextClients);
        _nextClients.Clear();
        (_running, _uncompared) = (null, null);
        Answer(null);
    }

    TimeSpan Now => context.Now.Monotonic;

    bool MayBegin => _running is null && _ended is null && !_awaitsAppend && proposals.MayPropose;

    bool RunsInBackground => context.Settings.StateCheck != RaftStateCheckMode.Off && IsTrusted
        && (ComparesReplicas || StoresDigests);

    bool ComparesReplicas => node.State.Configuration.Members.Length > 1 || Status.Divergence is not null;

    // A process that has stood still has a backlog, so that is the worst moment for a check.
    void SkipPause()
    {
        var (before, now) = (_tickedAt, Now);
        _tickedAt = now;
        if (now - before < (2 * HeartbeatCoalescer.QuiescentTick) + context.Settings.TickInterval) return;
        _idleSince = _idleSince > before ? now : _idleSince + (now - before);
        _uncheckedSince += now - before;
    }

    // A replay or a resync rebuilds the state, which needs a check even if no further command arrives.
    bool IsUnchecked() => !digests.WasChecked && Now - _uncheckedSince >= context.Settings.StateCheckInterval
        && ComparesReplicas && RunsInBackground && (node.OpenedWith > LogIndex.Zero || Status.CheckedAt > LogIndex.Zero)
        && node.State.Applied >= node.State.LeaderCommit;

    bool IsDue()
    {
        if (!RunsInBackground) return false;
        var idle = Now - _idleSince;
        return idle >= digests.Took * IdleFactor && (_isWanted
            ? idle >= context.Settings.ElectionTimeoutMax
            : idle >= context.Settings.StateCheckInterval && _lastRun > LogIndex.Max(Status.CheckedAt, _lastBegun));
    }

    void Begin()
    {
        _isWanted = false;
        _clients.AddRange(_nextClients);
        _nextClients.Clear();
        NodeId[] members = [.. node.State.Configuration.Members.Select(member => member.Id)];
        // Decided now: a version that moves the state to tables may be agreed before the check ends.
        _storesDigest = StoresDigests;
        Append(CheckBegun.Instance, check =>
        {
            // The entry may have waited behind the switch to transactions. No replay reproduces a digest of bytes.
            if (_isTransactional) _storesDigest = false;
            _running = new Comparison(check, members, Status.EqualAt, beginsWithBytes: _isTransactional);
            _lastBegun = check.Index;
        });
    }

    void Append(MachineNote note, Action<EntryId> onAppended)
    {
        _awaitsAppend = true;
        proposals.Propose([note], appended =>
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

    void End(RaftStateCheck result)
    {
        var status = StatusAfter(result);
        // A replay must not be held to the state of a minority. The leader must be among the majority, because its
        // failure records decide which commands a replay skips.
        var digest = _storesDigest && status.Divergence is null && _running?.Common is { } common
            && result.Compared.Contains(context.Id) && node.State.Quorum.Holds(result.Compared.Contains)
            ? digestForReplay(common)
            : null;
        (_running, _ended, _idleSince) = (null, result, Now);
        _uncompared = RunsInBackground && result.Skipped.FirstOrDefault(IsPersistent) is { } skipped
            ? (skipped, _uncompared?.Since ?? Now)
            : null;
        Append(new CheckEnded(status) { Digest = digest }, entry => _endedAt = entry.Index);
    }

    // Not inline: IsInMinority runs after every message, and would allocate this closure each time.
    bool IsOutnumberedIn(IReadOnlyList<IReadOnlyList<NodeId>> sets) =>
        sets.Any(nodes => nodes.Count < sets[0].Count && nodes.Contains(context.Id))
        && sets[0].Any(id => node.State.Configuration.Find(id) is not null);

    // A member that is down or catching up is reported elsewhere. The wire carries only the reason's text, and every
    // release begins it with "could not" when capturing or hashing fails.
    static bool IsPersistent(RaftSkippedReplica skipped) => skipped.Reason == Comparison.NotComparable
        || skipped.Reason.StartsWith("could not", StringComparison.Ordinal);

    RaftStateCheckStatus StatusAfter(RaftStateCheck result)
    {
        var known = Status.Divergence;
        var found = IsTrusted ? result.Divergence : null;
        // Only a check that includes all nodes of a divergence ends it.
        var sawAll = known?.Replicas.SelectMany(nodes => nodes)
            .All(id => result.Compared.Contains(id) || node.State.Configuration.Find(id) is null) != false;
        var isOver = result.Divergence is null && sawAll;
        // A minority must not become a tie because a member of the majority is down.
        if (!sawAll && found is { Replicas: var sets } && sets[0].Count == sets[1].Count) found = null;
        return new RaftStateCheckStatus(result.Index, result.AreAllEqual ? result.Index : Status.EqualAt,
            found is null ? isOver ? null : known : found with { Index = known?.Index ?? found.Index });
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
