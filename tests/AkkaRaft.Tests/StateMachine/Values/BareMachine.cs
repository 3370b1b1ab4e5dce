using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.StateMachine.Values;

/// <summary>A machine without an actor that stores values in every way, and runs any code as a handler.</summary>
internal sealed class BareMachine<T> where T : notnull
{
    readonly Replica _replica;
    Func<object?> _handler = () => null;

    public BareMachine(PayloadTypes process, Action? constructor = null)
    {
        var (machine, scope) = (new MachineDefinition(GetType()), new ApplyScope());
        var store = new TableStore(scope, State, 1);
        var keys = new KeyType(typeof(int));
        Codec = new MachineCodec(process);
        constructor?.Invoke();
        Actions = new ActionScope(machine, scope, State);
        Table = new Table<int, T>(store, store.Declare("table", keys, typeof(T), null), keys);
        Cell = new Cell<T>(store, store.Declare("cell", null, typeof(T), null), default!);
        machine.Add(store);
        machine.Actions.AddFeed("feed", typeof(T));
        machine.Actions.AddOutbox<T>(null);
        Func<object, object?> run = _ => _handler();
        machine.Commands.Add(typeof(bool), null, run, run);
        if (!typeof(T).IsAssignableTo(typeof(IHasOwnSerializer))) machine.Commands.Add(typeof(Box<T>), null, run, run);
        _replica = new Replica(machine, scope, State, new StartMachine(Codec), Actions);
        var started = machine.Close(Codec);
        Codec.Admit(started.Types);
        Capabilities = new MachineTypes(started, Codec).Capabilities;
    }

    public int Format { get; set; } = Formats.Newest;

    public IPayloadCodec Codec { get; }

    public Capabilities Capabilities { get; }

    public ReplicatedState State { get; } = new();

    public ActionScope Actions { get; }

    public Table<int, T> Table { get; }

    public Cell<T> Cell { get; }

    public ulong Contracts => _replica.Compare()!.Value.Contracts;

    public ApplyOutput Apply(Func<object?> handler)
    {
        _handler = handler;
        var entry = new CommandEntry(new EntryId(State.Applied.Next, new Term(1)), DateTimeOffset.UnixEpoch,
            Codec.Encode(true, Format)) { Moment = new LogMoment(Format, TimeSpan.Zero) };
        return _replica.Entries.Apply([new CommittedEntry(entry, WantsResult: true)]);
    }

    /// <summary>Why the command failed; null if it succeeded. The node must not stop.</summary>
    public string? Run(Action handler)
    {
        var output = Apply(() =>
        {
            handler();
            return null;
        });
        output.Fault.ShouldBeNull();
        return output.Commands.Thrown is [var thrown] ? thrown.Cause.Message : null;
    }

    public async Task RestoreFrom<TOther>(BareMachine<TOther> other) where TOther : notnull
    {
        var last = new EntryId(other.State.Applied, new Term(1));
        List<byte> pieces = [];
        await foreach (var piece in other._replica.Capture()) pieces.AddRange(piece.Span);
        var bytes = pieces.ToArray();
        await _replica.Restore(new SnapshotReader(
            new StoredSnapshot(new SnapshotMeta(last, Configuration.Empty), bytes.Length, SnapshotChecksum.Of(bytes)),
            offset => Task.FromResult<IReadOnlyList<ReadOnlyMemory<byte>>>(offset == 0 ? [bytes] : [])), last);
    }

    /// <summary>The payload of a snapshot in the simple form.</summary>
    public Payload SnapshotOf(T state)
    {
        var form = new ValueState<T>(() => state, _ => { });
        form.Open(Codec, []);
        var content = form.Capture(Codec, new ReplicatedState { Format = Format });
        var header = content.Header();
        return new Payload(header.Serializer, header.Manifest, content.Bytes().ToBlockingEnumerable().Single());
    }
}
