using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>Format 5 stores any unregistered sequence as a list, even if the declared type cannot hold one.</summary>
internal static class FlattenedValues
{
    /// <summary>Whether such a list was read. Any other mismatch is a change of the declared type.</summary>
    public static bool Includes(Payload stored, object read, Type declared) =>
        !declared.IsInstanceOfType(read) && !declared.IsSealed && ExtendedJson.IsMarked(stored.Manifest)
        && read.GetType() is { IsGenericType: true } list && list.GetGenericTypeDefinition() == typeof(List<>)
        && (PlainTypes.IsPlain(declared)
            ? declared.IsAssignableTo(typeof(IEnumerable<>).MakeGenericType(list.GenericTypeArguments))
            : DerivedTypes.HasSequence(declared, list.GenericTypeArguments[0]));

    /// <summary>The elements in the declared collection; null if the type is none, so that data is lost.</summary>
    public static object? Recover(Payload stored, Type declared, IPayloadCodec codec) => !PlainTypes.IsPlain(declared)
        ? null
        : codec.Decode(new Payload(stored.SerializerId,
            ExtendedJson.Marked(TypeNames.Of(CollectionNames.UsualFor(declared) ?? declared)), stored.Bytes));
}
