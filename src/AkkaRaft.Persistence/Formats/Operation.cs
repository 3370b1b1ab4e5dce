namespace AkkaRaft.Persistence.Formats;

/// <summary>The values are in the log, and must not change.</summary>
internal enum OperationKind
{
    Append = 1,
    DeleteEvents = 2,
    SaveSnapshot = 3,
    DeleteSnapshots = 4,
}

/// <summary>
/// One atomic change of one persistence id. A command is a series of them, each as a block. Its result lists the
/// places of those that were refused, so it is usually empty.
/// </summary>
internal readonly record struct Operation(OperationKind Kind, string Id, ReadOnlyMemory<byte> Arguments)
{
    public static Operation Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        return new Operation((OperationKind)reader.Number(), reader.Text(), reader.Rest);
    }

    /// <summary>Call <see cref="AddEvent"/> next.</summary>
    /// <param name="id">The persistence id.</param>
    /// <param name="expected">Null if any last event with a lower number will do.</param>
    /// <param name="writer">The hash of the writer's id.</param>
    /// <param name="capacity">The expected size.</param>
    public static ByteWriter Append(string id, LastEvent? expected, ulong writer, int capacity) =>
        Begin(OperationKind.Append, id, capacity).Number(expected?.Highest ?? -1).Fixed(expected?.Writer ?? 0)
            .Fixed(writer);

    public static ByteWriter AddEvent(ByteWriter append, long number, ReadOnlySpan<byte> body) =>
        append.Number(number).Block(body);

    public static ReadOnlyMemory<byte> DeleteEvents(string id, long to) =>
        Begin(OperationKind.DeleteEvents, id).Number(to).Written;

    /// <param name="id">The persistence id.</param>
    /// <param name="snapshot">Its number and time.</param>
    /// <param name="covered">An event that the snapshot includes, so that the journal must have had it.</param>
    /// <param name="payload">The actor's state.</param>
    public static ReadOnlyMemory<byte> SaveSnapshot(string id, SnapshotKey snapshot, long covered, Payload payload)
    {
        var writer = Begin(OperationKind.SaveSnapshot, id, payload.Bytes.Length + 256);
        payload.Write(writer.Number(snapshot.Number).Number(snapshot.Ticks).Number(covered));
        return writer.Written;
    }

    public static ReadOnlyMemory<byte> DeleteSnapshots(string id, IEnumerable<SnapshotKey> snapshots)
    {
        var writer = Begin(OperationKind.DeleteSnapshots, id);
        foreach (var snapshot in snapshots) writer.Number(snapshot.Number).Number(snapshot.Ticks);
        return writer.Written;
    }

    public static byte[] Command(IReadOnlyCollection<ReadOnlyMemory<byte>> operations)
    {
        var writer = new ByteWriter(operations.Sum(operation => operation.Length + sizeof(int)));
        foreach (var operation in operations) writer.Block(operation.Span);
        return writer.ToArray();
    }

    public static HashSet<int> RefusedIn(byte[] result)
    {
        HashSet<int> refused = [];
        for (var reader = new ByteReader(result); reader.HasMore;) refused.Add((int)reader.Number());
        return refused;
    }

    static ByteWriter Begin(OperationKind kind, string id, int capacity = 64) =>
        new ByteWriter(capacity).Number((long)kind).Text(Names.Checked(id));
}

/// <summary>The sequence number and the time of a snapshot.</summary>
internal readonly record struct SnapshotKey(long Number, long Ticks);
