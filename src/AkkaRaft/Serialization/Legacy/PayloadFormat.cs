namespace AkkaRaft.Serialization;

/// <summary>Which payload features a format version (<see cref="Formats"/>) supports.</summary>
/// <remarks>Every property is true for <see cref="Current"/>. They are tested only for entries and snapshots of an
/// older format, which must get the same bytes and errors as from the release that introduced it.</remarks>
internal readonly record struct PayloadFormat(int Number)
{
    public static PayloadFormat Current => new(Formats.Newest);

    public static PayloadFormat FirstJson => new(Formats.Upgrades);

    public static PayloadFormat FirstExtended => new(Formats.Tables);

    /// <summary>Payloads are JSON. Older formats use Hyperion.</summary>
    public bool IsJson => Number >= FirstJson.Number;

    /// <summary>Payloads may use <see cref="ExtendedJson"/>.</summary>
    public bool IsExtended => Number >= FirstExtended.Number;

    /// <summary>
    /// Strings with unpaired surrogates, and flags enums whose value 0 has no name, survive a round trip. A collection
    /// class with public members of its own is rejected, since storing it as a list would lose them.
    /// </summary>
    public bool IsLossless => Number >= Formats.Containment;
}
