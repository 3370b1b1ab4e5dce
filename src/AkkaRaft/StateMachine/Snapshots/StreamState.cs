using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Snapshots in the streaming form: the state machine produces the bytes while they are read.</summary>
internal sealed class StreamState(
    Func<IAsyncEnumerable<ReadOnlyMemory<byte>>> take, Func<IAsyncEnumerable<ReadOnlyMemory<byte>>, Task> restore)
    : IUserState
{
    public Proto.SnapshotForm Form => Proto.SnapshotForm.Stream;

    public StateContent Capture(IPayloadCodec codec, ReplicatedState group)
    {
        var bytes = take() ?? throw new InvalidOperationException("the function that takes the snapshot returned null");
        return new StateContent(
            () => new Proto.SnapshotHeader { Version = WireChecks.FormatVersion, Form = Proto.SnapshotForm.Stream },
            () => bytes);
    }

    public async Task Restore(Proto.SnapshotHeader header, SnapshotReader reader, IPayloadCodec codec)
    {
        await restore(reader.ReadRest());
        // Verifies the checksum, even if the application did not read to the end.
        await reader.SkipRest();
    }
}
