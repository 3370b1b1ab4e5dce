namespace AkkaRaft.Storage;

/// <summary>
/// The storage behind a <see cref="SnapshotStore"/>: a folder, or an Akka.Persistence plug-in. Each snapshot has a
/// numbered slot, and the directory lists the slots that are complete. All callbacks run on the store's actor. The
/// default implementations are for storage without tables on disk.
/// </summary>
internal interface ISlots : IDisposable
{
    /// <summary>Whether a request is in flight.</summary>
    bool IsBusy { get; }

    /// <summary>Completes a request; false if the message is not the reply to one.</summary>
    bool OnMessage(object message);

    /// <summary>Starts no more requests. Those in flight still complete.</summary>
    void Close();

    /// <summary>The slot's file name or persistence id, for error messages.</summary>
    string NameOf(int slot);

    /// <summary>
    /// Loads the newest directory, which is then durable; null if there is none. If it is lost or unreadable and slots
    /// remain, the result is an empty directory with their highest number, even together with a failure.
    /// </summary>
    void Load(Action<SnapshotDirectory?, Exception?> done);

    /// <summary>Stores the directory. It may have been stored even if this fails.</summary>
    void Save(SnapshotDirectory directory, Action<Exception?> done);

    ISlotWriter Write(int slot, int maxUnsynced);

    /// <summary>Assigns the flush's table file to the slot, so that it is kept until <see cref="Flush"/>.</summary>
    void PrepareFlush(int slot, TableFlush flush) => Invariant.Broken("a flush needs a snapshot folder");

    /// <summary>Writes the changed rows in one durable transaction. The new table version is the snapshot.</summary>
    void Flush(int slot, SnapshotMeta at, TableFlush flush, Action<SnapshotSlot?, Exception?> done) =>
        Invariant.Broken("a flush needs a snapshot folder");

    void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done);

    /// <summary>
    /// For the one reader that restores a snapshot: reads some bytes from the offset on, none at the end. They are
    /// valid until the next call of this or <see cref="EndSequential"/>.
    /// </summary>
    void ReadSequential(SnapshotSlot slot, long offset, Action<ReadOnlyMemory<byte>, Exception?> done);

    void EndSequential() { }

    /// <summary>The tables that a state machine can use on disk; null if it must read the snapshot's bytes.</summary>
    TableVersion? TablesOf(SnapshotSlot slot) => null;

    /// <summary>Keeps the table file, if any, that the state machine uses from this index on.</summary>
    void OnMachineAt(long index, TableFile? file) { }

    void Delete(int slot, Action<Exception?> done);

    /// <summary>Deletes slots that an interrupted run has left, and that the directory does not know.</summary>
    void DeleteStrays(Predicate<int> isStray) { }

    /// <summary>Removes what is left of states from before an index, once only later slots are kept.</summary>
    /// <param name="index">The index.</param>
    /// <param name="kept">The complete slots.</param>
    /// <param name="done">Gets a sentence if something is still in the way, or else the failure, if any.</param>
    void Purge(LogIndex index, IReadOnlyList<SnapshotSlot> kept, Action<string?, Exception?> done) => done(null, null);
}

/// <summary>Writes the bytes of one snapshot to its slot, in order.</summary>
internal interface ISlotWriter
{
    /// <summary>The number of bytes added so far.</summary>
    long Length { get; }

    /// <summary>The <see cref="SnapshotChecksum"/> of those bytes.</summary>
    ulong Checksum { get; }

    /// <summary>How many bytes may be acknowledged to the sender. It runs a bounded amount ahead of the disk.</summary>
    long Accepted { get; }

    /// <summary>
    /// Appends bytes. <paramref name="done"/> is called when more may be added, or, for the last bytes, when all are
    /// durable. It is not called after an earlier failure or <see cref="End"/>.
    /// </summary>
    void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done);

    /// <summary>Stops writing, and releases the writer's resources.</summary>
    void End();

    SnapshotSlot ToSlot(int slot, SnapshotMeta meta);

    /// <summary>Reads the unfinished snapshot; empty if that is not possible yet. Valid until the next call.</summary>
    IReadOnlyList<ReadOnlyMemory<byte>> ReadBack(long offset) => [];
}

/// <summary>Runs an action on the store's actor after a delay; replaces a pending one with the same key.</summary>
internal delegate void StoreTimer(object key, TimeSpan delay, Action run);
