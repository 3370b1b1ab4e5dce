using AkkaRaft.Node;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>A started state machine, without its actor: entries, queries and snapshots.</summary>
internal sealed class Replica(
    MachineDefinition machine, ApplyScope scope, ReplicatedState state, IPayloadCodec codec, INodeObserver? observer)
{
    public EntryApplier Entries { get; } = new(machine, scope, state, codec) { Observer = observer };

    public QueryRunner Queries { get; } = new(machine, state, codec);

    /// <summary>State and sections of this moment (B58). The bytes are made while they are read.</summary>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> Capture() =>
        SnapshotLayout.Write(state, machine.State!.Capture(codec, state));

    /// <summary>After an exception the state is of no use any more.</summary>
    public async Task Restore(SnapshotReader reader, EntryId last, string place)
    {
        var header = await SnapshotLayout.ReadHeader(reader);
        await SnapshotLayout.Restore(reader, state);
        if (machine.Versions.WhyTooOld(state.Agreed) is { } why)
            throw new RaftNodeException(RaftNodeFailure.SnapshotUnreadable,
                $"The snapshot at {last} in {place} cannot be restored: {why}. Nothing was changed.");
        await machine.State!.Restore(header, reader, codec);
        state.Applied = last.Index;
        observer?.Restored(last);
    }
}
