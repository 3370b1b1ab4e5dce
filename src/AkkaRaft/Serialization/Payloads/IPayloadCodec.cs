namespace AkkaRaft.Serialization;

/// <summary>Makes payloads from the application's objects and back. Any thread may use it.</summary>
internal interface IPayloadCodec
{
    /// <summary>Registers types that this process uses itself.</summary>
    void Admit(IEnumerable<Type> types);

    /// <summary>The codec of the types that every replica can store under this agreement.</summary>
    IPayloadCodec Under(Capabilities? agreed) => this;

    /// <summary>Whether the group has agreed on the type, or on its elements, and this codec cannot write it.</summary>
    bool Lacks(Type type, Capabilities agreed) => false;

    /// <inheritdoc cref="RoundTripProof" path="/summary" />
    bool AlwaysReadsBack(Type type) => true;

    /// <summary>Serializes in a format that every receiver reads (<see cref="Formats"/>).</summary>
    /// <exception cref="PayloadUnwritableException">The type is not registered, or its serializer fails.</exception>
    Payload Encode(object value, int format);

    /// <summary>For a value that a handler stores. From format 6 on, no member of a sequence is dropped.</summary>
    /// <remarks>A caller that borrows must copy the bytes at once: they may be the application's own array.</remarks>
    /// <exception cref="PayloadUnwritableException">As above.</exception>
    Payload EncodeStored(object value, int format, bool borrows) => Encode(value, format);

    /// <summary>Whether the value is a <c>byte[]</c> that is its own payload.</summary>
    bool PassesThrough(object value) => false;

    /// <summary>Serializes for nodes that may have other versions of the types.</summary>
    /// <exception cref="PayloadUnwritableException">As above, or the readers would read it differently.</exception>
    Payload Encode(object value, Capabilities readers, int format = Formats.Upgrades) => Encode(value, format);

    /// <summary>Serializes the state of a machine with fields, for a snapshot that the group's nodes may get.</summary>
    /// <exception cref="PayloadUnwritableException">As above.</exception>
    Payload EncodeState(object state, int format, Capabilities? readers) =>
        readers is null ? Encode(state, format) : Encode(state, readers, format);

    /// <summary>
    /// Bytes to compare replicas by, never to read: equal for equal values under the same contracts, whatever the
    /// order of their hash collections, and whichever build wrote what they were decoded from.
    /// </summary>
    /// <exception cref="PayloadUnwritableException">As above.</exception>
    ReadOnlyMemory<byte> Canonical(object value) => Encode(value, Formats.Newest).Bytes;

    /// <summary>Whether nothing can change that is reachable from a value of this declared type.</summary>
    bool IsImmutable(Type type) => false;

    /// <summary>Whether these nodes have this node's version of a type, and of all it holds in the format.</summary>
    bool AreAlike(Type type, Capabilities readers, int format = Formats.Newest) => true;

    /// <summary>
    /// The payload for readers of this format, in a shorter form if it exceeds the size and has one; the caller checks
    /// the size. The same instance if nothing needs to change.
    /// </summary>
    /// <exception cref="PayloadUnwritableException">The format cannot hold the object.</exception>
    Payload Rewrite(Payload payload, int format, int maxSize = int.MaxValue) => payload;

    /// <summary>The type's names in payloads, the present one first.</summary>
    IEnumerable<string> NamesOf(Type type) => [TypeNames.Of(type)];

    /// <summary>Describes these types and all types inside them (<see cref="Capabilities.Members"/>).</summary>
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesOf(IEnumerable<Type> types) =>
        Capabilities.None.Members;

    /// <summary>What a node tells its peers: <see cref="ShapesOf"/>, and all that <see cref="Under"/> needs.</summary>
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesForPeers(IEnumerable<Type> types) =>
        ShapesOf(types);

    /// <exception cref="PayloadUnreadableException">The payload is damaged, or its type cannot be read
    /// here.</exception>
    object Decode(Payload payload);

    /// <summary>
    /// Like <see cref="Decode"/>, for a snapshot. One from before format 5 that cannot be read without the callbacks of
    /// its types is read with them.
    /// </summary>
    object DecodeState(Payload payload) => Decode(payload);

    /// <summary>Like <see cref="Decode"/>, and reports how the writer's version of the types differs.</summary>
    DecodedPayload Inspect(Payload payload) => new(Decode(payload));
}
