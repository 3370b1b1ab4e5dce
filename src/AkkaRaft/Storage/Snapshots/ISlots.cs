namespace AkkaRaft.Storage;

/// <summary>
/// Where a <see cref="SnapshotStore"/> keeps snapshots, each in a slot with a number: rows of a plug-in, or files. All
/// answers come in the store's own turns.
/// </summary>
internal interface ISlots
{
    /// <summary>Whether a request is open; none begins after <see cref="Close"/>.</summary>
    bool IsBusy { get; }

    /// <summary>False if the message is no answer.</summary>
    bool OnMessage(object message);

    void Close();

    /// <summary>For messages.</summary>
    string NameOf(int slot);

    /// <summary>
    /// Gives the newest directory, durable; null if there is none. If it is lost and slots are left, gives an empty one
    /// that knows their numbers, also with a failure.
    /// </summary>
    void Load(Action<SnapshotDirectory?, Exception?> done);

    /// <summary>After a failure it may be stored all the same.</summary>
    void Save(SnapshotDirectory directory, Action<Exception?> done);

    /// <summary>Begins a slot, of which at most <paramref name="ahead"/> bytes wait for the disk.</summary>
    ISlotWriter Write(int slot, int ahead);

    void Read(SnapshotSlot slot, long offset, int length, Action<ReadOnlyMemory<byte>, Exception?> done);

    /// <summary>
    /// For one reader that goes through a whole snapshot: gives bytes from there on, none at the end. They are valid
    /// until the next call of this or <see cref="EndReading"/>.
    /// </summary>
    void ReadOn(SnapshotSlot slot, long offset, Action<ReadOnlyMemory<byte>, Exception?> done);

    void EndReading();

    void Delete(int slot, Action<Exception?> done);

    /// <summary>A run that ended in the middle of its work may leave more than the directory knows.</summary>
    void DeleteStrays(Predicate<int> isStray)
    {
    }
}

/// <summary>Takes the bytes of one snapshot, in their order.</summary>
internal interface ISlotWriter
{
    int Slot { get; }

    /// <summary>Bytes so far.</summary>
    long Length { get; }

    /// <summary>Their <see cref="Storage.SnapshotChecksum"/>.</summary>
    ulong Checksum { get; }

    /// <summary>Bytes that the sender need not keep.</summary>
    long Taken { get; }

    /// <summary>
    /// <paramref name="done"/> is called when more may come, and for the last bytes when all are durable. After a
    /// failure or <see cref="End"/> it is called no more.
    /// </summary>
    void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done);

    /// <summary>Gives the slot up, unless it is whole.</summary>
    void End();

    SnapshotSlot ToSlot(SnapshotMeta mark);

    /// <summary>
    /// Gives pieces of the unfinished snapshot from there on, valid until the next call; none if they cannot be read
    /// yet.
    /// </summary>
    IReadOnlyList<ReadOnlyMemory<byte>> ReadBack(long offset) => [];
}
