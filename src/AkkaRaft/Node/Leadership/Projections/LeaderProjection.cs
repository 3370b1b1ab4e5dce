using Akka.Actor;
using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>A projection's source to its node: there are events to take.</summary>
internal sealed record EventsArrived : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly EventsArrived Instance = new();
}

/// <summary>Runs one projection of one journal: it reads the source, and proposes the events' commands.</summary>
/// <remarks>
/// <see cref="ProjectionStep"/> makes each event count once. So after any trouble this class only has to drop its run,
/// wait until its proposals are applied, and start another one from the stored position.
/// </remarks>
internal sealed class LeaderProjection(NodeContext context, ActiveNode node, LeaderWrites writes, OwnCommands commands,
    ProjectionSource source)
{
    /// <summary>After so many failures in a row at one position, it is listed among the holds.</summary>
    const int FailuresOfHold = 4;

    static readonly TimeSpan ShortestBackoff = TimeSpan.FromMilliseconds(250);

    /// <summary>Also the time after which a run without events is no longer listed among the holds.</summary>
    static readonly TimeSpan LongestBackoff = TimeSpan.FromSeconds(30);

    /// <summary>A run that fails sooner adds to the failures in a row. A database may take minutes to fail.</summary>
    static readonly TimeSpan SoundAfter = TimeSpan.FromMinutes(5);

    /// <summary>The wait for room in the outbox or the heap, for an index, or for another leader.</summary>
    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    readonly ProjectionBoard _board = context.Projections;
    readonly Queue<(LogIndex Last, int Count)> _appended = [];
    readonly Throttle _bareMoves = new(TimeSpan.FromSeconds(1));
    readonly Throttle _warnings = new(LongestBackoff);
    ProjectionRun? _run;

    // Where the run began, where the last proposed step ends, and where the last taken event does.
    ProjectionPosition _first = ProjectionPosition.Beginning;
    ProjectionPosition _proposed = ProjectionPosition.Beginning;
    ProjectionPosition _taken = ProjectionPosition.Beginning;
    TimeSpan _startAt;
    int _inFlight;
    int _failures;

    // Each step behind one that fails becomes an empty entry, so a retry sends only one.
    int _window = ProjectionRun.Window;

    ProjectionKey Key => source.Key;

    public void Advance()
    {
        while (_appended.TryPeek(out var oldest) && oldest.Last <= node.State.Applied)
            _inFlight -= _appended.Dequeue().Count;

        if (!writes.MayPropose || !writes.AreEvaluated || node.IsStopping || _board.Stored.IsHeld
            || node.Condition is { IsStandby: true } or { IsSuspect: true }) return;

        var stored = _board.Stored.Positions.GetValueOrDefault(Key);
        if (stored is not null && stored.SetBy != _first.SetBy) OnMoved(stored);

        if (_run is { } run) ProposeEvents(run);
        else if (_inFlight == 0 && context.Monotonic >= _startAt) Start(stored);
    }

    public void OnTick()
    {
        if (_failures == 0 || _run is null || _inFlight > 0) return;

        var running = context.Monotonic - _startAt;
        if (running >= SoundAfter) ForgetFailures();
        else if (running >= LongestBackoff) _board.Errors = _board.Errors.Remove(Key);
    }

    public void End()
    {
        Stop(TimeSpan.Zero);
        ForgetFailures();
    }

    void OnMoved(ProjectionPosition stored)
    {
        _first = stored;
        End();
    }

    void Start(ProjectionPosition? stored)
    {
        if (stored is null)
        {
            // A journal that appears later may have events that a split has moved from another one.
            if (_board.Stored.HasStarted(Key.Name)) return;

            var journals = _board.Declared.Where(one => one.Key.Name == Key.Name).Select(one => one.Key.Journal);
            Propose([new ProjectionStart(Key.Name, [.. journals])], _ => { });
            return;
        }

        if (!stored.Equals(_first)) ForgetFailures();

        var self = context.Self;
        (_first, _proposed, _taken, _startAt) = (stored, stored, stored, context.Monotonic);
        _run = new ProjectionRun(stored, command => commands.Encode(command, context.Settings.LargestRequest),
            () => self.Tell(EventsArrived.Instance, ActorRefs.NoSender));
        source.Start(_run);
    }

    void ProposeEvents(ProjectionRun run)
    {
        // Read first, because the source may add events until it fails.
        var failure = run.Failure;
        List<ProjectionStep>? steps = null;
        for (var taken = 0; _inFlight + (steps?.Count ?? 0) < _window && run.TryTake(out var next); taken++)
        {
            _taken = next.Position;
            if (next.Command is not null) (steps ??= []).Add(NextStep(next.Command));
            if (taken < ProjectionRun.Window) continue;

            // A source of events without commands must not keep the node from its other work.
            context.Self.Tell(EventsArrived.Instance);
            failure = null;
            break;
        }

        if (steps is null && _inFlight == 0 && !ReferenceEquals(_taken, _proposed)
            && (failure is not null || _bareMoves.TryPass(context.Monotonic))) steps = [NextStep(command: null)];

        if (steps is not null) Propose(steps, isAppended => OnDecided(run, isAppended));
        else if (failure is not null && _inFlight == 0) Fail(failure);
    }

    ProjectionStep NextStep(Payload? command)
    {
        var step = new ProjectionStep(Key, _proposed, _taken, command);
        _proposed = _taken;
        return step;
    }

    void Propose(IReadOnlyList<ProjectionNote> notes, Action<bool> onDecided)
    {
        _inFlight += notes.Count;
        writes.Propose(notes, appended =>
        {
            if (appended is { } last) _appended.Enqueue((last.Index, notes.Count));
            else _inFlight -= notes.Count;

            onDecided(appended is not null);
        });
    }

    void OnDecided(ProjectionRun run, bool isAppended)
    {
        var isStuck = _board.Stuck.Remove(Key, out var stuck);
        if (run != _run) return;

        if (!isAppended)
        {
            Stop(Pause);
        }
        else if (!isStuck)
        {
            _window = ProjectionRun.Window;
            ForgetFailures();
        }
        else if (stuck.Error is { } error)
        {
            var offset = stuck.Step.To.Offset;
            Fail(ProjectionFailure.Of($"The command of the event at offset {offset} has failed", error, offset));
        }
        else
        {
            Stop(TimeSpan.Zero);
        }
    }

    void Fail(ProjectionFailure failure)
    {
        var backoff = ShortestBackoff * (1 << Math.Min(_failures++, 10));
        Stop(backoff < LongestBackoff ? backoff : LongestBackoff);
        if (_failures >= FailuresOfHold) _board.Errors = _board.Errors.SetItem(Key, failure);

        if (_warnings.TryPass(context.Monotonic))
            context.Log.Warning(failure.Cause, "node {0}: {1} is stopped, and will retry. {2}", context.Id, Key,
                failure.Why);
    }

    void Stop(TimeSpan wait)
    {
        _run?.Cancel();
        (_run, _window, _startAt) = (null, 1, context.Monotonic + wait);
    }

    void ForgetFailures()
    {
        if (_failures >= FailuresOfHold) _board.Errors = _board.Errors.Remove(Key);

        _failures = 0;
    }
}
