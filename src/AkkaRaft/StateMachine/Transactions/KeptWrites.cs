namespace AkkaRaft.StateMachine;

/// <summary>A transaction whose writes are in the leader's tables. It holds no object of a handler.</summary>
/// <param name="plain">The transaction as it was written, or as it was read from the log.</param>
internal sealed class KeptTransaction(Payload plain)
{
    public Payload Plain => plain;

    /// <summary>Set on the node's thread, before the transaction is appended in this form.</summary>
    public Payload? Compressed { get; set; }

    /// <summary>The number of its records in the undo log.</summary>
    public int Records { get; init; }

    public long ReplacedBytes { get; init; }

    public OverlayPart Overlay { get; init; }

    /// <summary>The entry that was found to have its bytes. An id never names another entry (Raft 5.3).</summary>
    public EntryId? LoggedAs { get; private set; }

    public bool Is(in LoggedTransaction logged)
    {
        if (LoggedAs == logged.Id) return true;
        var appended = Compressed ?? plain;
        if (logged.Kind != appended.Kind || !logged.Bytes.Span.SequenceEqual(appended.Bytes.Span)) return false;
        LoggedAs = logged.Id;
        return true;
    }
}

/// <summary>
/// The transactions that a leader has evaluated and not yet applied. Their writes stay in the tables, so that each row
/// is written once, and the next batch can run while they replicate.
/// </summary>
/// <remarks>
/// <para>The tables are always the committed state, plus the writes of these transactions in order. Nothing tells this
/// class that a batch was not appended or that the leadership has ended, so no lost message can break that rule.
/// Instead, both uses of the kept writes compare them with the log. A batch runs on them only if they are exactly the
/// unapplied transactions. A committed transaction is taken from them only if it has the bytes of the oldest one. In
/// any other case all are rolled back, and the log is read as on a follower.</para>
/// <para>Outside a batch, <see cref="StoredTable.Rows"/> hides them. Whatever writes or replaces rows then rolls them
/// back first, which is always safe: the next batch stages them again from the log.</para>
/// </remarks>
internal sealed class KeptWrites(UndoLog undo)
{
    readonly Queue<KeptTransaction> _kept = [];

    public IReadOnlyCollection<KeptTransaction> Transactions => _kept;

    /// <summary>Whether applying the entry reads and writes no table, except through <see cref="Commit"/>.</summary>
    public static bool Outlast(LogEntry entry) =>
        entry is CommandEntry or OpenSessionEntry or KeepSessionEntry or NoteEntry;

    /// <summary>Adds the transaction whose writes are the last ones in the undo log.</summary>
    public void Add(KeptTransaction transaction) => _kept.Enqueue(transaction);

    /// <summary>Whether the kept transactions are exactly those among the entries.</summary>
    public bool AreThoseOf(IReadOnlyList<LogEntry> entries)
    {
        using var kept = _kept.GetEnumerator();
        foreach (var part in entries.Parts())
        {
            if (part.Holder is not (CommandEntry or EntryRun)) continue;
            for (var id = part.First; id.Index <= part.Last.Index; id = id with { Index = id.Index.Next })
            {
                if (!kept.MoveNext()) return false;
                if (kept.Current.LoggedAs == id) continue;
                var logged = part.Holder is CommandEntry single
                    ? LoggedTransaction.Of(single, single.Command)
                    : LoggedTransaction.In((EntryRun)part.Holder, id.Index);
                if (!kept.Current.Is(logged)) return false;
            }
        }

        return !kept.MoveNext();
    }

    /// <summary>Makes the writes of a committed transaction final, or else rolls back all kept writes.</summary>
    /// <returns>The transaction without compression; null if its writes are not in the tables.</returns>
    public Payload? Commit(in LoggedTransaction committed)
    {
        if (!_kept.TryPeek(out var oldest) || !oldest.Is(committed))
        {
            RollBack();
            return null;
        }

        undo.Commit(_kept.Dequeue().Records);
        return oldest.Plain;
    }

    public void RollBack()
    {
        if (_kept.Count == 0) return;
        _kept.Clear();
        undo.RollBackTo(0);
    }
}
