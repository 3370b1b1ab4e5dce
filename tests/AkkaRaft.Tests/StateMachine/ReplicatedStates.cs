using System.IO.Hashing;

namespace AkkaRaft.Tests.StateMachine;

/// <summary>Moves a replicated state through time, and into and out of bytes.</summary>
internal static class ReplicatedStates
{
    public static void Advance(this ReplicatedState state, DateTimeOffset time, LogMoment moment) =>
        state.Advance(new NoOpEntry(EntryId.Zero, time) { Moment = moment });

    public static byte[] Written(IEnumerable<Google.Protobuf.IMessage> captured) =>
        [.. captured.SelectMany(SnapshotLayout.Framed)];

    public static byte[] Written(ReplicatedState state) => Written(SnapshotLayout.Capture(state));

    public static async Task<ReplicatedState> Read(byte[] bytes)
    {
        var state = new ReplicatedState();
        await SnapshotLayout.Restore(ReaderOf(bytes), state);
        return state;
    }

    public static SnapshotReader ReaderOf(byte[] bytes) => new(
        new StoredSnapshot(new SnapshotMeta(new EntryId(new LogIndex(1), new Term(1)), Configuration.Empty),
            bytes.Length, XxHash64.HashToUInt64(bytes)),
        offset => Task.FromResult<IReadOnlyList<ReadOnlyMemory<byte>>>(offset == 0 ? [bytes] : []));
}
