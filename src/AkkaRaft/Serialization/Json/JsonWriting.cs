namespace AkkaRaft.Serialization;

/// <summary>The options for writing one JSON payload.</summary>
/// <param name="Types">The registry of this process.</param>
/// <param name="Format">The data format version that all reading nodes support.</param>
internal readonly record struct JsonWriting(PayloadTypes Types, PayloadFormat Format)
{
    /// <summary>The readers' versions of the types; null if all have this node's.</summary>
    public JsonReaders? Readers { get; init; }

    /// <summary>The bytes are hashed to compare replicas, so they omit all that equal values may differ in.</summary>
    public bool IsCanonical { get; init; }

    /// <summary>
    /// Numbers and times that are equal in C# get the same bytes, such as 10m and 10.00m. That suits the repeat of a
    /// command. Replicas are compared without it, because a handler can tell such values apart.
    /// </summary>
    public bool IsNormalized { get; init; }

    /// <summary>A sequence with members of its own is rejected, instead of being written as a list.</summary>
    public bool IsLossless { get; init; }

    /// <summary>Is called for each object of a class, and gives the unknown members to write with it.</summary>
    public Func<object, ExtraMembers?>? ExtraOf { get; init; }

    public ValueRules Rules { get; init; }

    /// <summary>Null if the value may hold an object twice, or cannot.</summary>
    public SeenObjects? Seen { get; init; }

    /// <summary>Tracks shared objects; null if an object that is reachable twice is written twice.</summary>
    public IdentityWriter? Identities { get; init; }
}
