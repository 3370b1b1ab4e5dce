namespace AkkaRaft.Serialization;

/// <summary>Converts the application's objects to payloads and back. Thread-safe.</summary>
internal interface IPayloadCodec
{
    /// <summary>Registers types that this process uses itself.</summary>
    void Admit(IEnumerable<Type> types);

    /// <summary>The codec for the "agreed" types: those that the log records as supported by all members.</summary>
    IPayloadCodec Under(Capabilities? agreed) => this;

    /// <summary>Whether the group has agreed on the type, or on its elements, but this codec cannot write it.</summary>
    bool Lacks(Type type, Capabilities agreed) => false;

    /// <inheritdoc cref="RoundTripProof" path="/summary" />
    bool AlwaysReadsBack(Type type) => true;

    /// <summary>Serializes in a format version that every receiver reads (<see cref="Formats"/>).</summary>
    /// <exception cref="PayloadUnwritableException">The type is not registered, or its serializer fails.</exception>
    Payload Encode(object value, int format);

    /// <summary>Serializes a query's answer. Nothing stores it, so it may share the application's memory.</summary>
    /// <exception cref="PayloadUnwritableException">As above.</exception>
    Payload EncodeAnswer(object value, int format) => Encode(value, format);

    /// <summary>
    /// Serializes a value that a handler stores. In the current format, a sequence is rejected if it would lose members
    /// of its own.
    /// </summary>
    /// <remarks>With <paramref name="borrows"/>, the bytes may be the application's own array, and the caller must copy
    /// them at once.</remarks>
    /// <exception cref="PayloadUnwritableException">As above.</exception>
    Payload EncodeStored(object value, int format, bool borrows, Func<object, ExtraMembers?>? extraOf = null) =>
        Encode(value, format);

    /// <summary>A shortcut for <see cref="EncodeStored"/> and <see cref="InspectRow"/>, or null.</summary>
    DirectCodec? DirectFor(Type type) => null;

    /// <summary>Whether the value is a <c>byte[]</c> that is its own payload.</summary>
    bool PassesThrough(object value) => false;

    /// <summary>Serializes for nodes that may have other versions of the types.</summary>
    /// <exception cref="PayloadUnwritableException">As above, or the readers would read it differently.</exception>
    Payload Encode(object value, Capabilities readers, int format) => Encode(value, format);

    /// <summary>
    /// Serializes the state of a field-based machine, for a snapshot that may be sent to other nodes.
    /// </summary>
    /// <exception cref="PayloadUnwritableException">As above.</exception>
    Payload EncodeState(object state, int format, Capabilities? readers) =>
        readers is null ? Encode(state, format) : Encode(state, readers, format);

    /// <summary>
    /// Bytes for comparing replicas, which are never decoded. Equal values with the same contracts have equal bytes,
    /// regardless of hash order and of the build that wrote the payload they were decoded from.
    /// </summary>
    /// <exception cref="PayloadUnwritableException">As above.</exception>
    ReadOnlyMemory<byte> Canonical(object value) => Encode(value, PayloadFormat.Current.Number).Bytes;

    /// <summary>Like <see cref="Canonical"/>, and <see cref="JsonWriting.IsNormalized"/>.</summary>
    /// <exception cref="PayloadUnwritableException">As above.</exception>
    ReadOnlyMemory<byte> Normalized(object value) => Canonical(value);

    /// <summary>
    /// Whether a serializer of the application may write a value of this type. Its <see cref="Canonical"/> bytes can
    /// then depend on hash order, and change without a change of <see cref="ShapesOf"/>.
    /// </summary>
    bool HasCustomSerializer(Type type) => false;

    /// <summary>Whether values of exactly this type are written by a serializer of the application.</summary>
    bool IsBound(Type type) => false;

    /// <summary>The registered types that a member of this type can hold.</summary>
    IEnumerable<Type> TypesAssignableTo(Type type) => [];

    /// <inheritdoc cref="RegisteredTypes.Roots" />
    IEnumerable<Type> Registered => [];

    TypeContracts Contracts => TypeContracts.Shared;

    /// <summary>Whether everything reachable from a value of this declared type is immutable.</summary>
    bool IsImmutable(Type type) => false;

    /// <summary>Whether the object can stand for its serialized copy (see <see cref="SharedValues"/>).</summary>
    bool MayShare(object value, int maxBytes) => false;

    /// <summary>Whether these nodes have this node's version of a type, and of all types nested in it.</summary>
    bool AreAlike(Type type, Capabilities readers, int format) => true;

    /// <summary>
    /// Converts a payload of Hyperion to JSON. If JSON exceeds the size and has a shorter encoding, that one is
    /// used; the caller checks the size. Returns the same instance if nothing needs to change.
    /// </summary>
    /// <exception cref="PayloadUnwritableException">JSON cannot hold the object.</exception>
    Payload Rewrite(Payload payload, int maxSize) => payload;

    /// <summary>The renames and removals that the application has declared.</summary>
    TypeChanges Changes => TypeChanges.InSourceOnly;

    PayloadConverters Converters => PayloadConverters.BuiltIn;

    /// <summary>The names that the type has in payloads: the current one, then the former ones.</summary>
    IEnumerable<string> NamesOf(Type type) => [TypeNames.Of(type)];

    /// <summary>Describes these types and all types inside them (<see cref="Capabilities.Members"/>).</summary>
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesOf(IEnumerable<Type> types) =>
        Capabilities.None.Members;

    /// <summary>
    /// What a node advertises to its peers: <see cref="ShapesOf"/>, and all that <see cref="Under"/> needs.
    /// </summary>
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesForPeers(IEnumerable<Type> types) =>
        ShapesOf(types);

    /// <exception cref="PayloadUnreadableException">The payload is corrupt, or its type cannot be read
    /// here.</exception>
    object Decode(Payload payload);

    /// <summary>
    /// Like <see cref="Decode"/>, for a snapshot. If one of an older format is unreadable without the serialization
    /// callbacks of its types, it is read with them.
    /// </summary>
    object DecodeState(Payload payload) => Decode(payload);

    /// <summary>Like <see cref="Decode"/>, and reports how the writer's version of the types differs.</summary>
    DecodedPayload Inspect(Payload payload) => new(Decode(payload));

    /// <summary>Like <see cref="Inspect"/>, for a stored value, and with all types that can be decoded.</summary>
    DecodedPayload InspectStored(Payload payload) => Inspect(payload).AsStored();

    /// <summary>Like <see cref="InspectStored"/>, for a table of this type (see <see cref="RenamedRows"/>).</summary>
    DecodedPayload InspectRow(Payload payload, Type declared) => InspectStored(payload);

    /// <summary>
    /// Reads JSON that an operator has written, in the form of <see cref="PayloadText"/>, as exactly this type. Each
    /// object must have all members of its type, and no others than those of the edited row. It throws whatever the
    /// reader or the type's own code throws.
    /// </summary>
    object? ReadShown(ReadOnlySpan<byte> json, Type type, EditedMembers edited) =>
        throw new NotSupportedException("This codec has no JSON.");

    /// <summary>Like <see cref="InspectStored"/>, and adds each object of a row to the list.</summary>
    DecodedPayload InspectObjects(Payload payload, List<DecodedObject> objects) => InspectStored(payload);
}
