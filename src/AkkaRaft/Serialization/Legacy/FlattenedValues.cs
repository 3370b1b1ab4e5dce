namespace AkkaRaft.Serialization;

/// <summary>
/// Recovers values that version 5 of the data format "flattened": it stores any unregistered sequence as a list, even
/// if the declared type cannot hold a list.
/// </summary>
internal static class FlattenedValues
{
    /// <summary>
    /// Whether the value was read as such a list. Any other mismatch means that the declared type changed.
    /// </summary>
    public static bool Includes(Payload stored, object read, Type declared) =>
        !declared.IsInstanceOfType(read) && !declared.IsSealed && ExtendedJson.IsMarked(stored.Manifest)
        && read.GetType() is { IsGenericType: true } list && list.GetGenericTypeDefinition() == typeof(List<>)
        && (PlainTypes.IsPlain(declared)
            ? declared.IsAssignableTo(typeof(IEnumerable<>).MakeGenericType(list.GenericTypeArguments))
            : DerivedTypes.HasSequence(declared, list.GenericTypeArguments[0]));

    /// <summary>
    /// Decodes the elements as the declared collection type. Returns null if that is not a standard collection, in
    /// which case data was lost.
    /// </summary>
    public static object? Recover(Payload stored, Type declared, IPayloadCodec codec) => !PlainTypes.IsPlain(declared)
        ? null
        : codec.Decode(new Payload(stored.SerializerId,
            ExtendedJson.Marked(TypeNames.Of(CollectionNames.DefaultFor(declared) ?? declared)), stored.Bytes));
}
