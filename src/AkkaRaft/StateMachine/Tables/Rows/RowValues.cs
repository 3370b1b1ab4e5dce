using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>How the stored value of a row becomes a value of its table's declared type.</summary>
internal static class RowValues
{
    /// <summary>False for a null value and for raw bytes, which need no serializer.</summary>
    public static bool IsSerialized([NotNullWhen(true)] Payload? stored) =>
        stored is not null && ValueForm.Of(stored) != ValueForm.Bytes;

    /// <summary>Converts a decoded value to the declared type, for example an int to a long.</summary>
    /// <returns>False for a value that is also a sequence, of which log format 5 stored only the elements.</returns>
    /// <exception cref="InvalidCastException">The value has an unrelated type.</exception>
    public static bool TryConvert(ref object? value, Payload? stored, Type type, IPayloadCodec codec)
    {
        if (value is byte[] bytes && type == typeof(ReadOnlyMemory<byte>)) value = new ReadOnlyMemory<byte>(bytes);
        if (type.IsInstanceOfType(value) || (value is null && ContractMember.CanBeNull(type))) return true;
        value = value is not null && FlattenedValues.Includes(stored!, value, type)
            ? FlattenedValues.Recover(stored!, type, codec)
            : TypedResults.Widened(value, type)
            ?? throw new InvalidCastException($"it is {value?.GetType().ToString() ?? "null"}, not {type}.");
        return value is not null;
    }
}
