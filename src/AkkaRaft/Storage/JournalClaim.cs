using AkkaRaft.Journals;

namespace AkkaRaft.Storage;

/// <summary>
/// How far this process's journals were confirmed, and whether they are still its own. A database has no lock: there
/// each start marks both journals, so that an earlier process's next write fails, and then reads their ends repeatedly.
/// A process that cannot read them, or finds another mark, stops speaking as the node.
/// </summary>
internal sealed class JournalClaim
{
    /// <summary>Collisions with another process's writes before a start gives up.</summary>
    public const int MaxCollisions = 5;

    /// <summary>Values of MarkedAt.</summary>
    const long NotMarked = long.MaxValue;
    const long NobodyBefore = long.MinValue;

    readonly Journal _term = new();
    readonly Journal _log = new();
    readonly TimeSpan _patience;
    readonly TimeProvider _time;

    volatile LostRows? _lost;

    /// <summary>A claim on a locked folder.</summary>
    public JournalClaim() : this(0, TimeSpan.Zero, TimeProvider.System)
    {
    }

    /// <summary>
    /// A claim on journals in a database. <paramref name="patience"/> is the shortest election time-out: so long a look
    /// stays valid, and so long a start waits for the earlier process to fall silent.
    /// </summary>
    public JournalClaim(ulong start, TimeSpan patience, TimeProvider time)
    {
        Start = start;
        _patience = patience;
        _time = time;
    }

    /// <summary>The random mark on this start's events; 0 for none.</summary>
    public ulong Start { get; }

    /// <summary>Whether the ends are read repeatedly; not for offline work.</summary>
    public bool IsWatched { get; init; }

    public TimeSpan LookInterval => _patience / 3;

    public LostRows? Lost => _lost;

    /// <summary>Whether this process may speak as the node.</summary>
    public bool IsCurrent => !IsWatched || (IsFresh(_term) && IsFresh(_log));

    /// <summary>
    /// Only when the mark in the term's journal has silenced the earlier process: its writes would collide with a mark
    /// in the log again and again.
    /// </summary>
    public bool MayOpenLog => !IsWatched || MarkedAt != NotMarked;

    /// <summary>How long the earlier process may still speak as the node.</summary>
    public TimeSpan OthersSpeakFor
    {
        get
        {
            if (!IsWatched || MarkedAt == NobodyBefore) return TimeSpan.Zero;
            var left = MarkedAt == NotMarked ? _patience : new TimeSpan(MarkedAt) + _patience - Now;
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    /// <summary>How long the snapshot store must not be used yet.</summary>
    public TimeSpan WaitForSnapshots =>
        // Until then the earlier process may still store and delete rows.
        MarkedAt != NotMarked && OthersSpeakFor is var others && others > TimeSpan.Zero ? others
        : IsCurrent ? TimeSpan.Zero : LookInterval;

    public TimeSpan Now => _time.GetElapsedTime(0);

    // The term's journal is marked first; that is enough.
    long MarkedAt => Volatile.Read(ref _term.MarkedAt);

    /// <summary>The last event that was confirmed or replayed.</summary>
    public long Confirmed(JournalKind kind) => Volatile.Read(ref Of(kind).Confirmed);

    /// <summary>The highest number that this process used, stored or not.</summary>
    public long Tried(JournalKind kind) => Of(kind).Tried;

    public void Try(JournalKind kind, long number) => Of(kind).Tried = Math.Max(number, Of(kind).Tried);

    public void Confirm(JournalKind kind, long number, JournalEvent stored)
    {
        Volatile.Write(ref Of(kind).Confirmed, number);
        if (stored is TermChanged { Term: var term }) Reach(kind, term.Value);
        else if (stored is EntriesAppended { Entries: [.., var last] }) Reach(kind, last.Index.Value);
        else if (stored is LogRestarted { Base: var behind }) Reach(kind, behind.Index.Value);
    }

    /// <summary>Notes a replay, and what is missing.</summary>
    public void Find(JournalKind kind, long number, object found)
    {
        if (number < Confirmed(kind))
        {
            Of(kind).HasLost = true;
            Lose(new LostRows(new Term(Reached(_term)), new LogIndex(Reached(_log))));
        }

        Volatile.Write(ref Of(kind).Confirmed, number);
        if (Lost is not null) return;
        if (found is TermJournalRecovered { Term: var term }) Reach(kind, term.Value);
        else if (found is LogJournalRecovered log) Reach(kind, log.Last.Index.Value);
    }

    /// <summary>The first loss stands.</summary>
    public void Lose(LostRows lost) => Interlocked.CompareExchange(ref _lost, lost, null);

    /// <summary>Null if this process may use the replayed journal.</summary>
    public JournalRefusedException? WhyNot(JournalKind kind, long number, ulong start)
    {
        var journal = Of(kind);
        // Release 0.1 writes no marks: events beyond our own tries are another process's.
        if (number == 0 || (start == Start && number <= journal.Tried)) return null;
        // If the database lost our mark, no other process took over.
        if (journal is { HasBegun: true, HasLost: false }) return TakenOver;
        var collided = journal.Tried > 0 && number >= journal.Tried;
        return collided && ++journal.Collisions >= MaxCollisions ? InUse : null;
    }

    /// <summary>
    /// The journal has this start's mark, or is empty. <paramref name="asked"/>: when that was requested.
    /// </summary>
    public void Begin(JournalKind kind, TimeSpan asked, bool isEmpty)
    {
        var journal = Of(kind);
        Volatile.Write(ref journal.SeenAt, asked.Ticks);
        // A reopened journal keeps its first mark.
        if (!journal.HasBegun) Volatile.Write(ref journal.MarkedAt, isEmpty ? NobodyBefore : Now.Ticks);
        journal.HasBegun = true;
    }

    public void Saw(JournalKind kind, TimeSpan asked)
    {
        var journal = Of(kind);
        if (asked.Ticks > journal.SeenAt) Volatile.Write(ref journal.SeenAt, asked.Ticks);
    }

    /// <summary>This process stays silent until it has opened its own journal again.</summary>
    public void End(JournalKind kind) => Volatile.Write(ref Of(kind).SeenAt, long.MinValue);

    public static JournalRefusedException TakenOver => new(
        "another process has started as this node on the same database, and has taken over its journals",
        "If this is not intended, give one of the two another node id.");

    static JournalRefusedException InUse => new(
        $"another process runs as this node on the same database: it wrote before this one could, {MaxCollisions} "
        + "times",
        "It is in use: stop one of the two, or give it another node id.");

    bool IsFresh(Journal journal) =>
        Volatile.Read(ref journal.SeenAt) is var seen and not long.MinValue && Now.Ticks - seen <= _patience.Ticks;

    void Reach(JournalKind kind, long place) => Volatile.Write(ref Of(kind).Reached, place);

    static long Reached(Journal journal) => Volatile.Read(ref journal.Reached);

    Journal Of(JournalKind kind) => kind == JournalKind.Term ? _term : _log;

    // One actor writes; other threads read the fields.
    sealed class Journal
    {
        public long Confirmed;

        /// <summary>The last confirmed term or index.</summary>
        public long Reached;

        public long SeenAt = long.MinValue;
        public long MarkedAt = NotMarked;

        public bool HasBegun { get; set; }

        public bool HasLost { get; set; }

        public long Tried { get; set; }

        public int Collisions { get; set; }
    }
}
