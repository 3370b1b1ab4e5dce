namespace AkkaRaft.Persistence.Formats;

/// <summary>What an <see cref="Operation"/> does. The values are in the log, and must not change.</summary>
internal enum OperationKind
{
    Append = 1,
    DeleteEvents = 2,
    SaveSnapshot = 3,
    DeleteSnapshots = 4,
}

/// <summary>
/// One atomic change of one persistence id. A command is a series of them, each as a block. Its result lists the
/// ordinals of those that were refused, so it is usually empty.
/// </summary>
internal readonly record struct Operation(OperationKind Kind, string Id, Fence Fence, ReadOnlyMemory<byte> Arguments)
{
    public static Operation Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        return new Operation((OperationKind)reader.Number(), reader.Text(), Fence.Read(ref reader), reader.Rest);
    }

    /// <summary>Begins an append operation. Add its events with <see cref="AddEvent"/>.</summary>
    public static ByteWriter Append(string id, Fence fence, int capacity) =>
        Begin(OperationKind.Append, id, fence, capacity);

    public static ByteWriter AddEvent(ByteWriter append, long number, ReadOnlySpan<byte> body) =>
        append.Number(number).Block(body);

    public static ReadOnlyMemory<byte> DeleteEvents(string id, Fence fence, long to) =>
        Begin(OperationKind.DeleteEvents, id, fence).Number(to).Written;

    public static ReadOnlyMemory<byte> SaveSnapshot(string id, Fence fence, SnapshotKey snapshot, Payload payload)
    {
        var writer = Begin(OperationKind.SaveSnapshot, id, fence, payload.Bytes.Length + 256);
        payload.Write(writer.Number(snapshot.Number).Number(snapshot.Ticks));
        return writer.Written;
    }

    public static ReadOnlyMemory<byte> DeleteSnapshots(string id, Fence fence, IEnumerable<SnapshotKey> snapshots)
    {
        var writer = Begin(OperationKind.DeleteSnapshots, id, fence);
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

    static ByteWriter Begin(OperationKind kind, string id, Fence fence, int capacity = 64) =>
        fence.Write(new ByteWriter(capacity).Number((long)kind).Text(Names.Checked(id)));
}

/// <summary>The sequence number and the time of a snapshot.</summary>
internal readonly record struct SnapshotKey(long Number, long Ticks);
