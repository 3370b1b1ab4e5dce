using Akka.Actor;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// The node's child actors. After a failure all of them are restarted together, because the machine's state is rebuilt
/// from the journals.
/// </summary>
internal sealed class NodeChildren(IActorContext context, RaftNodeOptions options)
{
    readonly List<IActorRef> _alive = [];

    int _generation;
    IActorRef? _digester;
    IActorRef? _replayDigester;

    public IActorRef TermJournal { get; private set; } = ActorRefs.Nobody;

    public IActorRef LogJournal { get; private set; } = ActorRefs.Nobody;

    public IActorRef Machine { get; private set; } = ActorRefs.Nobody;

    public IActorRef SnapshotStore { get; private set; } = ActorRefs.Nobody;

    public IActorRef Scrubber { get; private set; } = ActorRefs.Nobody;

    public bool AllGone => _alive.Count == 0;

    public void Open()
    {
        _generation++;
        TermJournal = Start(options.TermJournal, "term-journal");
        if (options.Claim.MayOpenLog) OpenLog();
        if (options.SnapshotStore is { } snapshots) SnapshotStore = Start(snapshots, "snapshot-store");
    }

    public IActorRef OpenMachine() => Machine = Start(options.Machine, "machine");

    public void StopMachine()
    {
        if (_alive.Contains(Machine)) context.Stop(Machine);
        _generation++;
    }

    /// <summary>Starts the digester on first use, off the node's dispatcher, where it would delay writes.</summary>
    public IActorRef OpenDigester() => _digester ??=
        Start(Props.Create(typeof(Digester), options.Codec, options.Time), "digester");

    /// <summary>A second digester, so that a leader's request cannot cancel the verification of a replay.</summary>
    public IActorRef OpenReplayDigester() => _replayDigester ??=
        Start(Props.Create(typeof(Digester), options.Codec, options.Time), "replay-digester");

    public void OpenLog()
    {
        if (LogJournal.IsNobody() && !TermJournal.IsNobody()) LogJournal = Start(options.LogJournal, "log-journal");
    }

    /// <summary>Starts the scrubber, with a random delay that spreads the disk reads of nodes and groups.</summary>
    public void StartScrub()
    {
        if (options.BeginScrub is not { } begin) return;
        var interval = options.Settings.ScrubInterval;
        var first = interval * (0.5 + (options.Entropy() % 1024 / 2048.0));
        Scrubber = Start(Node.Scrubber.Props(begin, SnapshotStore, first, interval), "scrubber");
    }

    public bool IsStorage(IActorRef child) =>
        child.Equals(TermJournal) || child.Equals(LogJournal) || child.Equals(SnapshotStore);

    public IActorRef Of(JournalKind store) => store switch
    {
        JournalKind.Term => TermJournal,
        JournalKind.Log => LogJournal,
        _ => SnapshotStore,
    };

    /// <summary>Lets the journals finish their writes, but ignores their messages.</summary>
    public void Close()
    {
        foreach (var journal in _alive.Where(child => !child.Equals(Machine)))
            journal.Tell(FinishJournal.Instance, context.Self);
        if (_alive.Contains(Machine)) context.Stop(Machine);
        TermJournal = LogJournal = SnapshotStore = Machine = Scrubber = ActorRefs.Nobody;
        _digester = _replayDigester = null;
    }

    public string Overdue => string.Join(", ", _alive.Select(child => child.Path.Name));

    public void StopOverdue() => _alive.ForEach(context.Stop);

    /// <returns>The child's name for error messages; null if it was no longer in use.</returns>
    public string? OnTerminated(IActorRef child)
    {
        _alive.Remove(child);
        return child.Equals(TermJournal) ? "the term journal" : child.Equals(LogJournal) ? "the log journal"
            : child.Equals(SnapshotStore) ? "the snapshot store" : child.Equals(Machine) ? "the state machine" : null;
    }

    /// <summary>A failed journal gets no more messages.</summary>
    public void Forget(IActorRef journal)
    {
        if (journal.Equals(TermJournal)) TermJournal = ActorRefs.Nobody;
        else if (journal.Equals(LogJournal)) LogJournal = ActorRefs.Nobody;
        else if (journal.Equals(SnapshotStore)) SnapshotStore = ActorRefs.Nobody;
    }

    IActorRef Start(Props props, string name)
    {
        var child = context.ActorOf(props, $"{name}-{_generation}");
        context.Watch(child);
        _alive.Add(child);
        return child;
    }
}
