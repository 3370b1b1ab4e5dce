using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Remembers the <see cref="DirectCodec"/> of a table's declared type, so that a row needs no lookup by type or name,
/// and no <see cref="Payload"/>. Thread-safe.
/// </summary>
internal sealed class DirectRows
{
    // They differ because a node may read more types than it may store (see MachineCodec).
    Binding? _reading;
    Binding? _writing;

    public static ValueForm FormOf(DirectCodec direct) => new(JsonPayloadSerializer.Id, direct.Manifest);

    /// <returns>Null if the row needs the general path.</returns>
    public object? Read(IPayloadCodec codec, StoredTable table, Row row, TransactionScope? transaction) =>
        Current(ref _reading, codec, table.ValueType!).Direct is { } direct && table.FormOf(row) == FormOf(direct)
        && direct.Read(row.Value.Span) is { } value
        && transaction?.TryRemember(value, row.Value.Length + direct.Overhead) != false ? value : null;

    /// <returns>Null also if a new row needs a trial decoding.</returns>
    public DirectCodec? WriterFor(IPayloadCodec codec, Type declared)
    {
        var binding = Current(ref _writing, codec, declared);
        return binding.Direct is not null && (binding.AlwaysReadsBack ??= codec.AlwaysReadsBack(declared))
            ? binding.Direct
            : null;
    }

    static Binding Current(ref Binding? cached, IPayloadCodec codec, Type declared) =>
        cached is { Direct: null or { IsCurrent: true } } known && known.Codec == codec ? known
            : cached = new Binding(codec, codec.DirectFor(declared));

    sealed record Binding(IPayloadCodec Codec, DirectCodec? Direct)
    {
        public bool? AlwaysReadsBack { get; set; }
    }
}
