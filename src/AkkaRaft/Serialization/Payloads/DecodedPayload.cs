namespace AkkaRaft.Serialization;

/// <summary>The result of decoding a payload. The object may be mutable, so it has one owner at a time.</summary>
/// <param name="Value">A new object that shares no memory with the payload.</param>
/// <param name="IsOfOtherVersion">Another version of the types wrote the bytes, so the object may have fewer or more
/// members than they do.</param>
/// <param name="Unknown">The stored members that only newer versions of the types have. Null if there are none.</param>
internal readonly record struct DecodedPayload(object Value, bool IsOfOtherVersion = false,
    IReadOnlyList<UnknownMember>? Unknown = null);

/// <summary>A member in stored data that this node's version of the type does not have.</summary>
internal readonly record struct UnknownMember(string Type, string Name);
