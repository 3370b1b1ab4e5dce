namespace AkkaRaft.Serialization;

/// <summary>
/// What one call of the codec read from a payload. The object may be mutable, so it has one owner at a time.
/// </summary>
/// <param name="Value">A new object that shares no memory with the payload.</param>
/// <param name="IsOfOtherVersion">Another version of the types wrote the bytes: the object may say less than they do,
/// or more.</param>
/// <param name="Unknown">Members in the bytes that the object lacks: newer types have them. Null if none.</param>
internal readonly record struct DecodedPayload(object Value, bool IsOfOtherVersion = false,
    IReadOnlyList<UnknownMember>? Unknown = null);

internal readonly record struct UnknownMember(string Type, string Name);
