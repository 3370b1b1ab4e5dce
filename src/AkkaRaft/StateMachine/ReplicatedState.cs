using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>The replicated state other than the user's. It reads no local clock and no settings.</summary>
internal sealed class ReplicatedState
{
    readonly IStateSection[] _sections;
    ActionView? _view;

    public ReplicatedState(params IEnumerable<IStateSection> further) =>
        _sections = [Sessions, Fragments, Checks, Timers, Outbox, Feeds, .. further];

    public SessionTable Sessions { get; } = new();

    public FragmentSection Fragments { get; } = new();

    public CheckSection Checks { get; } = new();

    public TimerSection Timers { get; } = new();

    public OutboxSection Outbox { get; } = new();

    public FeedSection Feeds { get; } = new();

    /// <summary>A view of timers, outbox and feeds; the same object as long as they do not change.</summary>
    public ActionView View => _view is { } known && known.History == History && known.Origin == Origin
        && ReferenceEquals(known.Timers, Timers.View)
        && ReferenceEquals(known.Outbox, Outbox.View) && ReferenceEquals(known.Feeds, Feeds.View)
        ? known
        : _view = new ActionView(History, Timers.View, Outbox.View, Feeds.View)
            { Origin = Origin, RestoredAt = HistoryStart.RestoredAt };

    /// <summary>The latest <see cref="NoOpEntry.Origin"/>, which changes with a restore or a recovery.</summary>
    public ulong Origin { get; set; }

    /// <summary>
    /// The id of the <see cref="GroupHistory"/>. It is random, and new after each restore and recovery, so two copies
    /// of a group never share it.
    /// </summary>
    public ulong History { get; set; }

    public HistoryStart HistoryStart { get; set; }

    /// <summary>All sections, in their order in snapshots; the sessions come first.</summary>
    public IReadOnlyList<IStateSection> Sections => _sections;

    public LogIndex Applied { get; set; }

    /// <summary>The term of the last applied entry.</summary>
    public Term Term { get; set; }

    /// <summary>Sessions expire by this: in format 1 the wall clock, then the group clock, counted from 1970.</summary>
    public DateTimeOffset Clock { get; set; } = DateTimeOffset.MinValue;

    /// <summary>The latest time of any entry: it never decreases, even if leaders' clocks do.</summary>
    public DateTimeOffset WallClock { get; set; } = DateTimeOffset.MinValue;

    public int Format { get; set; } = Formats.First;

    public ReplayRules Rules => new(Format);

    /// <summary>The capabilities of all members (<see cref="AgreementEntry"/>); they only grow.</summary>
    public Capabilities? Agreed { get; set; }

    /// <summary>Whether handlers run on the leader, and the log holds their transactions. It never ends.</summary>
    public bool IsTransactional { get; set; }

    /// <summary>The latest <see cref="NoOpEntry.Seed"/>.</summary>
    public UInt128 Seed { get; set; }

    /// <summary>The seed folded to 64 bits; never 0.</summary>
    public ulong ShortSeed => Math.Max(1, (ulong)Seed ^ (ulong)(Seed >> 64));

    /// <summary>The version of the state machine: 1 until all members have a newer one.</summary>
    public int Version => Agreed?.Version ?? 1;

    /// <summary>A copy of what a query can see: the index, format, version and history. It has no sections.</summary>
    public ReplicatedState CopyOfPosition() => new()
    {
        Applied = Applied,
        Format = Format,
        Agreed = Agreed,
        IsTransactional = IsTransactional,
        History = History,
        HistoryStart = HistoryStart,
    };

    public void Agree(Capabilities gained)
    {
        Agreed = Agreed?.With(gained) ?? gained;
        IsTransactional |= gained.IsTransactional;
    }

    /// <summary>
    /// Keeps a result in its session, for retries. An oversized one is forgotten at once: it would evict all others,
    /// and then be evicted itself.
    /// </summary>
    public void RecordResult(SessionStamp stamp, SessionResult result) => Sessions.Record(stamp,
        Rules.ForgetsLargeResults && Sessions.IsTooLarge(stamp, result) ? result.Forgotten() : result);

    /// <summary>
    /// The <see cref="Clock"/> of an entry from format 2 on. It is truncated to milliseconds, as in a snapshot: a node
    /// that restores one must decide like the others.
    /// </summary>
    public static DateTimeOffset ClockAt(LogMoment moment) =>
        DateTimeOffset.UnixEpoch + TimeSpan.FromMilliseconds(moment.Clock.Ticks / TimeSpan.TicksPerMillisecond);

    /// <summary>Advances the clocks and sections before an entry is applied, expiring what is due.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Advance(LogEntry entry)
    {
        var (time, moment) = (entry.Time, entry.Moment);
        if (time > WallClock) WallClock = time;
        if (!Rules.HasGroupClock && moment.Rules.HasGroupClock)
        {
            // A wrong wall clock may have put the clock far ahead.
            Clock = DateTimeOffset.UnixEpoch;
            Sessions.RestartClock(Clock);
        }

        (Format, Term) = (moment.Format, entry.Term);
        if (entry is NoOpEntry { Seed: var seed } && seed != 0) Seed = seed;
        if (entry is NoOpEntry { Origin: var origin } && origin != 0 && origin != Origin) BeginHistory(origin, entry);
        IsTransactional |= entry is NoOpEntry { IsTransactional: true };
        var now = Rules.HasGroupClock ? ClockAt(moment) : time;
        if (now > Clock) Clock = now;
        foreach (var section in _sections) section.Advance(entry, this);
    }

    // After a restore or a recovery, timers and outbox are paused: the original group may have fired and delivered them
    // after the state was copied, or may still be running. A leader acts only once it has applied its own first entry,
    // which is this one or a later one, so no leader acts before the pause.
    void BeginHistory(ulong origin, LogEntry entry)
    {
        // A group that was never restored has only switched its format.
        var isFirst = Origin == 0 && entry.Id.Term.Value < Consensus.ManualRecovery.TermsAhead;
        (Origin, History) = (origin, ShortSeed);
        var (index, microseconds) = (entry.Id.Index.Value, entry.Time.ToUnixTimeMilliseconds() * 1000);
        HistoryStart = new HistoryStart(
            index, Math.Max(HistoryStart.Offset, microseconds - index), isFirst ? null : entry.Moment.Clock);
        if (isFirst) return;
        Timers.Hold();
        Outbox.Hold();
    }
}
