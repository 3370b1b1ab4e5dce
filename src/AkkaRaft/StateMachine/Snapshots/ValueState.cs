using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Takes and restores snapshots of a state that is one object, which the payload serializer writes.</summary>
internal sealed class ValueState<T>(Func<T> take, Action<T> restore) : IUserState where T : notnull
{
    bool _hasComparers;

    /// <summary>Whether the application promises that no command changes the object that it returns.</summary>
    public bool TakesCopy { get; init; }

    public Proto.SnapshotForm Form => Proto.SnapshotForm.Value;

    public IEnumerable<Type> Types => [typeof(T)];

    /// <summary>
    /// Tries to serialize the initial state, whose collections already have their comparers. Otherwise the only symptom
    /// of an error would be a log that grows without bound.
    /// </summary>
    [SuppressMessage("Design", "CA1031", Justification = "Only the codec's errors matter here.")]
    public string? Open(IPayloadCodec codec, IEnumerable<Type> types)
    {
        try
        {
            if (take() is not { } state) return null;
            codec.Admit(types);
            _hasComparers = Comparers.AreNeeded(codec.EncodeState(state, Formats.Newest, null).Bytes.Span);
            return null;
        }
        catch (Exception cause)
        {
            return (cause as PayloadUnwritableException)?.Message;
        }
    }

    public StateContent Capture(IPayloadCodec codec, ReplicatedState group)
    {
        var (state, format, readers) = (take(), group.Format, group.Agreed);
        var payload = new Lazy<Payload>(() => Encode(state, codec, format, readers));
        // The next command may change a mutable state. The snapshot would then hold commands that replay applies again.
        if (!IsFrozen(codec)) _ = payload.Value;
        return new StateContent(() => HeaderOf(Restorable(payload.Value, state, codec)),
            () => new[] { payload.Value.Bytes }.ToAsyncEnumerable());
    }

    public ComparableState? Compare(IPayloadCodec codec) => ComparableState.OfValue(codec, typeof(T),
        IsFrozen(codec) ? take() : new CanonicalBytes(codec.Canonical(take())));

    public async Task Restore(Proto.SnapshotHeader header, SnapshotReader reader, IPayloadCodec codec)
    {
        var bytes = await reader.Read(header.StateLength, "its state");
        await reader.RequireEnd();
        var stored = new Payload(header.Serializer, WireChecks.Manifest(header.Manifest), bytes);
        using var rules = LegacyReading.ForFormat(reader.Format);
        var read = codec.DecodeState(stored);
        if (FlattenedValues.Includes(stored, read, typeof(T)))
            read = FlattenedValues.Recover(stored, typeof(T), codec) ?? read;
        restore((T)read);
    }

    // A snapshot replaces the log, so it must read back. This check runs in the background, and delays no command.
    static Payload Restorable(Payload payload, T state, IPayloadCodec codec) =>
        !codec.AlwaysReadsBack(state.GetType()) && codec.DecodeState(payload) is var read and not T
            ? throw StoredValues.ComesBackAs(read, state, typeof(T))
            : payload;

    bool IsFrozen(IPayloadCodec codec) => TakesCopy || codec.IsImmutable(typeof(T));

    // A node with an older version of the application may get the snapshot.
    Payload Encode(T state, IPayloadCodec codec, int format, Capabilities? readers) =>
        !_hasComparers || new ReplayRules(format).StoresComparers ? codec.EncodeState(state, format, readers)
        : throw new InvalidOperationException(
            $"the state has collections with comparers of their own, and format {format} stores none: "
            + "restored from this snapshot the node would differ from the others. Snapshots are taken again "
            + "once a node of this release has led the group");

    static Proto.SnapshotHeader HeaderOf(Payload state) => new()
    {
        Version = WireChecks.FormatVersion,
        Form = Proto.SnapshotForm.Value,
        Serializer = state.SerializerId,
        Manifest = WireChecks.Manifest(state.Manifest),
        StateLength = state.Bytes.Length,
    };
}
