using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>The user's state, in one form of snapshots. Only the state machine's actor calls it.</summary>
internal interface IUserState
{
    Proto.SnapshotForm Form { get; }

    /// <summary>The declared types that the payload serializer must know.</summary>
    IEnumerable<Type> Types => [];

    /// <summary>About what its next snapshot would write; null if that is not known.</summary>
    long? Bytes => null;

    /// <summary>Called once, before all else, with all types of the machine.</summary>
    /// <returns>Why no snapshot could ever be written; null if one can.</returns>
    string? Open(IPayloadCodec codec, IEnumerable<Type> types) => null;

    /// <summary>Called between two entries.</summary>
    StateContent Capture(IPayloadCodec codec, ReplicatedState group);

    /// <summary>Called between two entries. Null if this form cannot be compared.</summary>
    ComparableState? Compare(IPayloadCodec codec) => null;

    /// <summary>Keeps what the handler that just ran has changed.</summary>
    /// <returns>Whether it may have changed something.</returns>
    bool Commit() => true;

    /// <summary>Undoes what the handler that just threw has changed, if this form can.</summary>
    bool TryRollBack() => false;

    /// <summary>Replaces the state by what the reader has left. The header is of this form.</summary>
    Task Restore(Proto.SnapshotHeader header, SnapshotReader reader, IPayloadCodec codec);
}

/// <summary>A captured state. Another thread makes its bytes, while further commands run.</summary>
/// <param name="Header">What a reader must know before the state.</param>
/// <param name="Bytes">Called once, after <paramref name="Header"/>.</param>
internal readonly record struct StateContent(
    Func<Proto.SnapshotHeader> Header, Func<IAsyncEnumerable<ReadOnlyMemory<byte>>> Bytes);
