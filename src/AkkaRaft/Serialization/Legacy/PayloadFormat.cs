namespace AkkaRaft.Serialization;

/// <summary>What the payloads of a group's format (<see cref="Formats"/>) can hold.</summary>
/// <remarks>Every property is true for <see cref="Current"/>. Code that tests one serves groups or clients that are
/// still in an older format, and whose bytes and errors must stay those of the release that introduced it.</remarks>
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
    /// Unpaired surrogates and unnamed zero flags survive a round trip, and a stored sequence is rejected if it would
    /// lose members of its own.
    /// </summary>
    public bool IsLossless => Number >= Formats.Containment;
}
