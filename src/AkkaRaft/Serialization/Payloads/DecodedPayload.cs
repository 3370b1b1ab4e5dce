namespace AkkaRaft.Serialization;

/// <summary>The result of decoding a payload. The object may be mutable, so it has one owner at a time.</summary>
/// <param name="Value">A new object that shares no memory with the payload.</param>
/// <param name="IsOfOtherVersion">Another version of the types wrote the bytes, so the object may have fewer or more
/// members than they do.</param>
/// <param name="Unknown">The stored members that only newer versions of the types have. Null if there are none.</param>
internal readonly record struct DecodedPayload(object Value, bool IsOfOtherVersion = false,
    IReadOnlyList<UnknownMember>? Unknown = null)
{
    /// <summary>Further such members, whose value is what their writer gives as the default.</summary>
    public IReadOnlyList<UnknownMember>? Defaulted { get; init; }

    /// <summary>The members that the bytes lack, and that got their defaults. Null if there are none.</summary>
    public IReadOnlyList<LackingMember>? Lacking { get; init; }

    /// <summary>Whether it is known that the value, while it is unchanged, is written as the same bytes.</summary>
    public bool IsVerbatim { get => field && !IsOfOtherVersion; init; }

    /// <summary>
    /// Counts those as unknown too. A writer cannot always tell its default: a constructor may derive it from other
    /// members. A stored value that lost such a member would come back changed.
    /// </summary>
    public DecodedPayload AsStored() =>
        Defaulted is null ? this : this with { Unknown = [.. Unknown ?? [], .. Defaulted], Defaulted = null };
}

/// <summary>A member in stored data that this node's version of the type does not have.</summary>
internal readonly record struct UnknownMember(string Type, string Name);

/// <summary>A member of this node's version of a type that stored data does not have.</summary>
internal readonly record struct LackingMember(Type Type, string Name);
