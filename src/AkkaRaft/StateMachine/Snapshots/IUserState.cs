using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>The user's state in one snapshot form: value, stream or tables. Only the machine calls it.</summary>
internal interface IUserState
{
    Proto.SnapshotForm Form { get; }

    /// <summary>The declared types that the payload serializer must know.</summary>
    IEnumerable<Type> Types => [];

    /// <summary>The approximate size of its next snapshot; null if unknown.</summary>
    long? Bytes => null;

    /// <summary>Initializes the form with all types of the machine, once, before any other method.</summary>
    /// <returns>Why no snapshot could ever be written; null if one can.</returns>
    string? Open(IPayloadCodec codec, IEnumerable<Type> types) => null;

    /// <summary>Captures the state for a snapshot, between two entries.</summary>
    StateContent Capture(IPayloadCodec codec, ReplicatedState group);

    /// <summary>Captures only the changes since the last flush; null unless the state is in tables on disk.</summary>
    TableFlush? Flush(ReplicatedState group) => null;

    /// <summary>Captures the state, between two entries, to compare replicas; null if this form cannot.</summary>
    ComparableState? Compare(IPayloadCodec codec) => null;

    /// <summary>Keeps what the handler that just ran has changed.</summary>
    /// <returns>Whether it may have changed something.</returns>
    bool Commit() => true;

    /// <summary>Undoes what the handler that just threw has changed, if this form can.</summary>
    bool TryRollBack() => false;

    /// <summary>Replaces the state from the rest of the snapshot. The header is of this form.</summary>
    Task Restore(Proto.SnapshotHeader header, SnapshotReader reader, IPayloadCodec codec);
}

/// <summary>A captured state. Another thread produces its bytes while further commands run.</summary>
/// <param name="Header">What a reader must know before the state.</param>
/// <param name="Bytes">Produces the state's bytes. Called once, after <paramref name="Header"/>.</param>
internal readonly record struct StateContent(
    Func<Proto.SnapshotHeader> Header, Func<IAsyncEnumerable<ReadOnlyMemory<byte>>> Bytes);
