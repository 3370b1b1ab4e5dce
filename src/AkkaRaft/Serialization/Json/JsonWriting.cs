namespace AkkaRaft.Serialization;

/// <summary>The options for writing one JSON payload.</summary>
/// <param name="Types">The registry of this process.</param>
/// <param name="Format">The format that every reader reads.</param>
internal readonly record struct JsonWriting(PayloadTypes Types, PayloadFormat Format)
{
    /// <summary>Null if all readers have this node's types.</summary>
    public JsonReaders? Readers { get; init; }

    /// <summary>The bytes are only hashed, so they omit everything that may differ between equal values.</summary>
    public bool IsCanonical { get; init; }

    /// <summary>A sequence with members of its own is rejected, instead of being written as a list.</summary>
    public bool IsLossless { get; init; }

    /// <summary>Null if an object that is reachable twice is written twice.</summary>
    public IdentityWriter? Identities { get; init; }
}
