using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>The outcome of decoding a row only to learn whether this build can read it.</summary>
/// <param name="Error">Why a handler could not read the row; null if it could.</param>
/// <param name="Unknown">The stored members that this build lacks; null if there are none.</param>
internal readonly record struct RowTrial(string? Error, IReadOnlyList<UnknownMember>? Unknown = null)
{
    public object? Value { get; private init; }

    /// <inheritdoc cref="DecodedPayload.Lacking" />
    public IReadOnlyList<LackingMember>? Lacking { get; private init; }

    /// <summary>Tries the direct decoder first, which takes only rows with exactly this build's members.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "A key's constructor may throw anything.")]
    public static RowTrial Of(StoredTable table, Row row, IPayloadCodec codec)
    {
        try
        {
            if (table.Direct.Read(codec, table, row, transaction: null) is { } value)
            {
                table.KeyType?.Decode(row.Key);
                return new RowTrial(null) { Value = value };
            }
        }
        catch (Exception cause)
        {
            return Failed(cause);
        }

        return Of(table, row.Key, table.ValueOf(row), codec);
    }

    /// <summary>Uses only the table's declaration and not its rows, so any thread may call it.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "Constructors and converters may throw anything.")]
    public static RowTrial Of(StoredTable table, ReadOnlySpan<byte> key, Payload? stored, IPayloadCodec codec)
    {
        try
        {
            table.KeyType?.Decode(key);
            var type = table.ValueType!;
            DecodedPayload? read = RowValues.IsSerialized(stored) ? codec.InspectRow(stored, type) : null;
            var value = read?.Value ?? stored?.Bytes.ToArray();
            return RowValues.TryConvert(ref value, stored, type, codec)
                ? new RowTrial(null, read?.Unknown) { Value = value, Lacking = read?.Lacking }
                : new RowTrial($"It is not a {type}: it was also a sequence, and format 5 stored only its elements.");
        }
        catch (Exception cause)
        {
            return Failed(cause);
        }
    }

    static RowTrial Failed(Exception cause) =>
        new(QuotedError.Short(QuotedError.WithoutOutcome(UserErrors.MessageOf(cause))));
}
