using AkkaRaft.Journals;

namespace AkkaRaft.Storage;

/// <summary>
/// Tracks whether this process still owns its journals, and how far they were confirmed. A database has no lock, so
/// each process writes a random start id to both journals, which makes the previous process's next write fail. It then
/// polls their ends. If a poll fails or finds another process's event, it stops sending as the node.
/// </summary>
/// <param name="start">The start id; 0 if no other process can open the journals.</param>
/// <param name="validity">The minimum election timeout: how long a poll stays valid, and so how long a new process
/// waits for the previous one to stop sending.</param>
/// <param name="time">The clock.</param>
internal sealed class JournalClaim(ulong start, TimeSpan validity, TimeProvider time)
{
    /// <summary>Collisions with another process's writes before a start gives up.</summary>
    public const int MaxCollisions = 5;

    /// <summary>Values of FencedAt: our start id is not stored yet; the journal was empty.</summary>
    const long NotFenced = long.MaxValue;
    const long NoPredecessor = long.MinValue;

    readonly Journal _term = new();
    readonly Journal _log = new();

    volatile LostRows? _lost;

    /// <summary>A claim on a locked folder.</summary>
    public JournalClaim() : this(0, TimeSpan.Zero, TimeProvider.System)
    {
    }

    /// <summary>The random start id in this process's events; 0 for none.</summary>
    public ulong Start => start;

    /// <summary>Whether the journals are polled. They are not during offline work.</summary>
    public bool IsWatched { get; init; }

    public TimeSpan PollInterval => validity / 3;

    public LostRows? Lost => _lost;

    /// <summary>Whether this process may send as the node.</summary>
    public bool IsCurrent => !IsWatched || (IsFresh(_term) && IsFresh(_log));

    /// <summary>
    /// True once the start id in the term journal has stopped the previous process. Until then, its appends would keep
    /// colliding with the start id in the log journal.
    /// </summary>
    public bool MayOpenLog => !IsWatched || FencedAt != NotFenced;

    /// <summary>How long the previous process may still send as the node.</summary>
    public TimeSpan PredecessorLease
    {
        get
        {
            if (!IsWatched || FencedAt == NoPredecessor) return TimeSpan.Zero;
            var left = FencedAt == NotFenced ? validity : new TimeSpan(FencedAt) + validity - Now;
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    /// <summary>How long to wait before using the snapshot store.</summary>
    public TimeSpan WaitForSnapshots =>
        // The previous process may still store and delete snapshot rows until it stops.
        FencedAt != NotFenced && PredecessorLease is var others && others > TimeSpan.Zero ? others
        : IsCurrent ? TimeSpan.Zero : PollInterval;

    public TimeSpan Now => time.GetElapsedTime(0);

    // When the term journal got our start id, in ticks. It gets it first, and that alone stops the previous process.
    long FencedAt => Volatile.Read(ref _term.FencedAt);

    /// <summary>The last event that was confirmed or replayed.</summary>
    public long Confirmed(JournalKind kind) => Volatile.Read(ref Of(kind).Confirmed);

    /// <summary>The highest sequence number that this process has tried to write.</summary>
    public long Tried(JournalKind kind) => Of(kind).Tried;

    public void Try(JournalKind kind, long number) => Of(kind).Tried = Math.Max(number, Of(kind).Tried);

    public void Confirm(JournalKind kind, long number, JournalEvent stored)
    {
        Volatile.Write(ref Of(kind).Confirmed, number);
        if (stored is TermChanged { Term: var term }) Reach(kind, term.Value);
        else if (stored is EntriesAppended { Entries: [.., var last] }) Reach(kind, last.Index.Value);
        else if (stored is LogRestarted { Base: var logBase }) Reach(kind, logBase.Index.Value);
    }

    /// <summary>Records the result of a replay, and a loss if it ends before the last confirmed event.</summary>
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

    /// <summary>Records a loss, unless one is recorded already.</summary>
    public void Lose(LostRows lost) => Interlocked.CompareExchange(ref _lost, lost, null);

    /// <summary>Why this process must not use the replayed journal; null if it may.</summary>
    public JournalRefusedException? WhyNot(JournalKind kind, long number, ulong lastStart)
    {
        var journal = Of(kind);
        // Events of format 1 have no start ids, so any event beyond our own attempts is another process's.
        if (number == 0 || (lastStart == Start && number <= journal.Tried)) return null;
        // If the database lost our start id, an older one is no sign of a takeover.
        if (journal is { HasBegun: true, HasLost: false }) return TakenOver;
        var collided = journal.Tried > 0 && number >= journal.Tried;
        return collided && ++journal.Collisions >= MaxCollisions ? InUse : null;
    }

    /// <summary>Records that the journal had our start id, or was empty, at <paramref name="asked" />.</summary>
    public void Begin(JournalKind kind, TimeSpan asked, bool isEmpty)
    {
        var journal = Of(kind);
        Volatile.Write(ref journal.SeenAt, asked.Ticks);
        // A reopened journal keeps the time of its first claim.
        if (!journal.HasBegun) Volatile.Write(ref journal.FencedAt, isEmpty ? NoPredecessor : Now.Ticks);
        journal.HasBegun = true;
    }

    public void Saw(JournalKind kind, TimeSpan asked)
    {
        var journal = Of(kind);
        if (asked.Ticks > journal.SeenAt) Volatile.Write(ref journal.SeenAt, asked.Ticks);
    }

    /// <summary>Stops this process from sending until it has reopened the journal and found it to be its own.</summary>
    public void End(JournalKind kind) => Volatile.Write(ref Of(kind).SeenAt, long.MinValue);

    public static JournalRefusedException TakenOver => new(
        "another process has started as this node on the same database, and has taken over its journals",
        "If this is not intended, give one of the two another node id.");

    static JournalRefusedException InUse => new(
        $"another process runs as this node on the same database: it wrote before this one could, {MaxCollisions} "
        + "times",
        "It is in use: stop one of the two, or give it another node id.");

    bool IsFresh(Journal journal) =>
        Volatile.Read(ref journal.SeenAt) is var seen and not long.MinValue && Now.Ticks - seen <= validity.Ticks;

    void Reach(JournalKind kind, long position) => Volatile.Write(ref Of(kind).Reached, position);

    static long Reached(Journal journal) => Volatile.Read(ref journal.Reached);

    Journal Of(JournalKind kind) => kind == JournalKind.Term ? _term : _log;

    // One actor writes; other threads read the fields.
    sealed class Journal
    {
        public long Confirmed;

        /// <summary>The last confirmed term or index.</summary>
        public long Reached;

        public long SeenAt = long.MinValue;
        public long FencedAt = NotFenced;

        public bool HasBegun { get; set; }

        public bool HasLost { get; set; }

        public long Tried { get; set; }

        public int Collisions { get; set; }
    }
}
