using Akka.Event;
using AkkaRaft.Journals;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit;

public sealed partial class SimulatedCluster
{
    readonly RunCounters _counters = new() { Runs = 1 };

    /// <summary>Set by the runner.</summary>
    internal string ReplayCommand { get; set; } = "run the test again; its script names the seed";

    SimulationRandom? _operators;

    /// <summary>For reports; null for none.</summary>
    internal IClusterObserver? Observer
    {
        get;
        set => field = Network.Observer = value;
    }

    internal void OnTrace(TraceLine line, NodeState? state)
    {
        _trace.Add(line, state);
        if (line.Message is LogEvent) Observer?.Logged(line);
    }

    internal void OnJoined(SimulatedNode node)
    {
        _history.View.Now = Now;
        if (node.View.Disk.Snapshots is { IsDirectoryLost: true } lost)
            lost.Replace(new SnapshotDirectory(0, []), _ => null);
        if (node.View.State?.Snapshot is not null) _counters.SnapshotStarts++;
        foreach (var invariant in node.History.Invariants) invariant.OnJoined(node.View, node.History.View);
    }

    internal void OnEffect(SimulatedNode node, Effect effect)
    {
        _history.View.Now = Now;
        if (effect is TellRole { To: RaftRole.Leader, From: not RaftRole.Leader } elected
            && (elected.Term, node.Id) != _lastElected)
        {
            _lastElected = (elected.Term, node.Id);
            _counters.Elections++;
        }

        CountSnapshots(effect);
        if (effect is PersistFloor { Floor: null }) _counters.Repairs++;
        if (HasNextRelease && effect is AppendToLog append) NoteWhatIsTaken(node, append.Entries);
        foreach (var invariant in node.History.Invariants) invariant.OnEffect(node.View, effect, node.History.View);
        if (effect is TakeSnapshot take) LookWhereSnapshotStands(take.At.Last.Index);
    }

    internal void OnApplied(SimulatedNode node, LogEntry entry, ReadOnlyMemory<byte> result)
    {
        _history.View.Now = Now;
        foreach (var invariant in node.History.Invariants)
            invariant.OnApplied(node.View, entry, result, node.History.View);
    }

    internal void OnHandlerRuns(SimulatedNode node, CommandEntry entry)
    {
        _history.View.Now = Now;
        foreach (var invariant in node.History.Invariants) invariant.OnHandlerRuns(node.View, entry, node.History.View);
    }

    internal void OnAttempt(SimulatedNode node, string id, object message)
    {
        _history.View.Now = Now;
        foreach (var invariant in node.History.Invariants)
            invariant.OnAttempt(node.View, id, message, node.History.View);
    }

    internal void OnReceived(string id)
    {
        _counters.Deliveries++;
        _history.View.Received.Add(id);
    }

    internal void OnRead(string feed, ChangePosition after, ChangePosition? change, ChangesUnavailableException? error)
    {
        _history.View.Now = Now;
        if (change is not null) _counters.ChangesRead++;
        foreach (var invariant in _history.Invariants) invariant.OnRead(feed, after, change, error, _history.View);
    }

    /// <summary>Duplicates make a refusal unsure.</summary>
    internal int DoubledOf(Payload? command) => command is null ? 0 : _history.View.Clients.SentOf(command).Doubled;

    void OnDoubled(ProposeBatch batch)
    {
        foreach (var request in batch.Requests) _history.View.Clients.Double(request.Body);
    }

    internal void OnLocalCall() => _counters.LocalOperations++;

    internal void OnBegun(Operation operation, Payload? command) =>
        _history.View.Clients.Begin(operation.Number, command);

    internal void OnEnded(Operation operation)
    {
        switch (operation.Outcome)
        {
            case OperationOutcome.Done:
                _counters.OperationsDone++;
                break;
            case OperationOutcome.NotDone:
                _counters.OperationsNotDone++;
                break;
            case OperationOutcome.Unknown:
                _counters.OperationsUnknown++;
                break;
        }

        _history.View.Now = Now;
        var isOfAnother = MayBeOfAnotherHistory(operation);
        _history.View.Clients.Add(operation, isOfAnother);
        if (isOfAnother && operation.Outcome == OperationOutcome.Done) JudgeAcrossRecovery(operation);
        else foreach (var invariant in _history.Invariants) invariant.OnEnded(operation, _history.View);
    }

    /// <summary>Ends the run after the step.</summary>
    internal void Fail(string problem, string what)
    {
        if (_failure is not null) return;
        _trace.Note(Now, "", $"*** {problem}: {what.Split('\n')[0]}");
        Observer?.Failed(problem, what);
        var facts = new FailureFacts(what, Now, ReplayCommand, NodesText(), _trace.Last);
        _failure = new SimulationFailedException(Seed, problem, Report(problem, facts)) { Facts = facts };
    }

    void OnStored(SimulatedNode node, long number, JournalEvent stored)
    {
        var disk = node.View.Disk;
        switch (stored)
        {
            case LogStarted:
                disk.Begin(number);
                break;
            case LogRestarted restarted:
                if (disk.Log.Count > 0) _counters.Truncations++;
                disk.Restart(restarted.Base, number);
                break;
            case LogCompacted compacted:
                disk.Compact(compacted.UpTo, number);
                break;
            case TermChanged change:
                OnAttemptsStored(node, change.Attempts ?? []);
                disk.Store(change.Term, change.VotedFor);
                (disk.Basis, disk.Floor) = (change.Basis, change.Floor);
                TellStored(node);
                disk.SecondCopy = null;
                return;
            case EntriesAppended appended:
                if (appended.Previous.Index < disk.LogLast.Index) _counters.Truncations++;
                disk.Store(appended.Previous, appended.Entries, number);
                break;
            default:
                return;
        }

        TellStored(node);
    }

    void TellStored(SimulatedNode node)
    {
        _history.View.Now = Now;
        foreach (var invariant in node.History.Invariants) invariant.OnStored(node.View, node.History.View);
    }

    void OnStepped(SimulatedHost host)
    {
        if (NodeOf(host) is not { } node) return;
        if (node.View.State is { } state && state.CommitIndex > _committed && node.History == _history)
            OnCommitted(state);
        _history.View.Now = Now;
        Observer?.Stepped(node);
        foreach (var invariant in node.History.Invariants) invariant.OnStep(node.View, node.History.View);
        if (node.MessagesToCrash is { } left)
        {
            node.MessagesToCrash = left - 1;
            if (left <= 1)
            {
                Crash(node.Number);
                return;
            }
        }

        if (node.Group is { WhenStopped.IsCompleted: true } group) OnStopped(node, group.WhenStopped.Result.Cause);
    }

    void OnCommitted(NodeState state)
    {
        for (var index = LogIndex.Max(_committed,
            state.Log.Base.Index).Next; index <= state.CommitIndex; index = index.Next)
        {
            if (state.Log[index] is AgreementEntry agreement) OnAgreed(agreement.Gained);
            _counters.Count(state.Log[index]);
            if (state.Log[index] is not ConfigurationEntry change) continue;
            _counters.Reconfigurations++;
            // Removed and added again: the log names its new storage.
            foreach (var node in _nodes.Where(node => node.IsWiped && node.View.State?.Storage is { } storage
                && change.Configuration.Find(node.Id)?.Storage == storage))
                node.IsWiped = false;
        }

        _committed = state.CommitIndex;
    }

    SimulatedNode? NodeOf(SimulatedHost host)
    {
        foreach (var node in _nodes)
        {
            if (node.Host == host) return node;
        }

        return null;
    }

    /// <summary>A failing disk, a damaged snapshot or an old release may stop a node; all else is an error.</summary>
    void OnStopped(SimulatedNode node, Exception? cause)
    {
        var diskFailed = node.Disk.Counters.Failed + node.Disk.Counters.Rejected + node.Disk.Counters.ReadErrors
            + node.Disk.Counters.TimedOut > 0;
        var isRefused = node.IsWiped && !_options.AutoJoin
            && cause is RaftNodeException { Reason: RaftNodeFailure.StorageReplaced };
        var isLeftBehind = node.IsLeftBehind
            && cause is RaftNodeException { Reason: RaftNodeFailure.RecoveredWithoutIt };
        var isTooOld = cause is not null && IsTooOld(node, cause);
        node.IsBeyondRepair |= node.Corruption.HasHappened && cause is RaftNodeException
            && VoteFile.TryRead(node.Disk.Data.Group(GroupId)) is { State.Basis.IsOnlyVoter: true };
        var mayStop = isRefused || isLeftBehind || isTooOld || node.IsBeyondRepair
            || (node.IsDamaged && cause is RaftNodeException { Reason: RaftNodeFailure.SnapshotUnreadable });
        if (isRefused) _counters.WipedRefused++;
        if (isTooOld) _counters.TooOld++;
        if (cause is not null && !mayStop && (!diskFailed || IsBroken(cause)))
            Fail("node stopped", $"node {node.Number} has stopped by itself: {cause}");
        GoDown(node.Number, $"stopped by itself: {cause?.Message ?? "it was asked to"}");
        if (!_options.RestartStoppedNodes || isRefused) return;
        // An operator reads the error and upgrades the node.
        if (isTooOld) node.RunsNext = true;
        _operators ??= Random.For("operators");
        Kernel.After(_operators.Between(200.Milliseconds(), 5.Seconds()), 0, null, () => Restart(node.Number));
    }

    static bool IsBroken(Exception cause)
    {
        for (var reason = cause; reason is not null; reason = reason.InnerException!)
        {
            if (reason is not RaftNodeException { Reason: not RaftNodeFailure.RefusedToStart })
                return reason is not IOException and not TimeoutException;
        }

        return false;
    }

    void OnOversize(SimulatedHost from, object message, int bytes) =>
        Fail("frame size", $"{from.Name} sent {MessageText.Of(message)} of {bytes} bytes, which Akka.Remote silently "
            + $"drops: a frame has {HostConfig.MaxFrameSize}");

    void ThrowIfFailed()
    {
        RequireUsable();
        if (_history.View.Violation is { } violation) Fail(violation.Invariant, violation.What);
        if (Kernel.Leak is { } leak) Fail("simulation leak", leak);
        if (_failure is not null) throw _failure;
    }

    /// <summary>On another thread the actors would wait for ever.</summary>
    void RequireUsable()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (!Kernel.IsDriverThread)
        {
            throw new InvalidOperationException(
                "A simulated cluster was used from another thread than the one that made it. Nothing was done. Keep "
                + "it on one thread: no await and no Task.Run around it.");
        }
    }

    string NodesText()
    {
        var text = new StringBuilder();
        foreach (var node in _nodes)
        {
            var status = StatusOf(node.Number) is { } known ? known.ToString() : node.Host is null ? "down"
                : "recovering";
            text.AppendLine(CultureInfo.InvariantCulture,
                $"  {node.Number}: {status}; disk: term {node.View.Disk.Term} vote "
                + $"{node.View.Disk.VotedFor?.ToString() ?? "-"} last {node.View.Disk.Last} base "
                + $"{node.View.Disk.LogBase} snapshot {node.View.Disk.Snapshot?.Last.ToString() ?? "-"}");
        }

        return text.ToString();
    }

    string Report(string problem, FailureFacts facts)
    {
        var report = new StringBuilder();
        report.AppendLine(CultureInfo.InvariantCulture,
            $"Seed {Seed}: {problem} at {facts.At.TotalSeconds:0.000000} virtual seconds: {facts.What}");
        report.AppendLine(CultureInfo.InvariantCulture, $"Repeat it: {facts.ReplayCommand}");
        report.AppendLine(facts.Story(200));
        return report.ToString();
    }
}
