using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>Reads a row of its table's own concrete type, whatever that type was called when it was stored.</summary>
/// <remarks>
/// An unknown name may also belong to a subclass that only another build has. Such a row must be refused: it would
/// behave like its base class, and be written back as one. So from format 7 on, its manifest has a mark. Older rows
/// have none. Therefore a row is also refused if it has a member that the declared type lacks, or if this build has
/// subclasses, any of which might be the renamed type.
/// </remarks>
internal static class RenamedRows
{
    // Readers take it for a former name, which no type has.
    const string SubclassMark = "|~sub";

    /// <summary>Adds the mark to a value's payload, if the value is of a subclass of the declared class.</summary>
    public static Payload Marked(Payload stored, object value, Type declared, int format) =>
        value.GetType() == declared || !new ReplayRules(format).MarksSubclasses
        || stored.SerializerId != JsonPayloadSerializer.Id || declared.IsAbstract || declared.IsValueType
            ? stored
            : WithName(stored, ExtendedJson.Unmarked(stored.Manifest) + SubclassMark);

    /// <returns>Null if the row's name is known, or may stand for another type than the declared one.</returns>
    /// <exception cref="PayloadUnreadableException">The row does not fit the declared type.</exception>
    public static DecodedPayload? TryRead(Payload stored, Type declared, PayloadTypes types)
    {
        if (stored.SerializerId != JsonPayloadSerializer.Id || stored.Manifest == TypeNames.Of(declared)
            || types.All.AdmitsName(stored.Manifest)) return null;

        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type.IsAbstract || PlainTypes.Values.Contains(type)
            || stored.Manifest.Contains(SubclassMark, StringComparison.Ordinal)
            || (!type.IsSealed && types.Data.Types.Any(other => other.IsSubclassOf(type)))) return null;
        var read = types.Codec.Inspect(WithName(stored, TypeNames.Of(type))).AsStored();
        return read.Unknown is null ? read with { IsOfOtherVersion = true } : null;
    }

    static Payload WithName(Payload stored, string name) => new(
        stored.SerializerId, ExtendedJson.IsMarked(stored.Manifest) ? ExtendedJson.Marked(name) : name, stored.Bytes);
}
