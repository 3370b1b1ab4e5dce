namespace AkkaRaft.Serialization;

/// <summary>The payload codec of one node's state machine. Its types are fixed when the node starts.</summary>
/// <remarks>
/// <para>The registry of a process grows with each type that a client sends or asks for, and with each additional
/// group. It must therefore not decide which commands a leader accepts, what a node advertises to its peers, or what a
/// state may hold. For those decisions the node has its own registry, with the types of its machine and those that the
/// application registered before the start.</para>
/// <para>The registry of the process is a superset. It is used where a difference cannot change the state: for results,
/// and for reading stored data, where a missing type stops the node. It also writes the values of entries before format
/// 6, which must have the same outcome as when they were first applied.</para>
/// </remarks>
internal sealed class MachineCodec(PayloadTypes process) : IPayloadCodec
{
    const string PlainCasesMarker = "~cases of plain types";

    readonly PayloadCodec _process = process.Codec;

    // Copied at the first Admit: the machine's constructor may register types.
    readonly Lazy<PayloadTypes> _own = new(process.ExplicitOnly);
    volatile Type[] _declared = [];
    volatile AgreedCodec? _agreed;

    /// <summary>Is told why, if the machine starts with a serializer that is not safe for clients' bytes.</summary>
    public Action<string>? OnUnsafe { get; init; }

    public TypeChanges Changes => _process.Changes;

    public PayloadConverters Converters => _process.Converters;

    PayloadTypes Own => _own.Value;

    // The bytes must follow the contracts that ShapesOf describes, even if a converter was registered after the start.
    PayloadCodec Comparing => Own.Contracts == process.Contracts ? _process : Own.Codec;

    /// <summary>Registers all types of the machine, before its first entry is applied.</summary>
    public void Admit(IEnumerable<Type> types)
    {
        _declared = [.. types];
        Own.Codec.Admit(_declared);
        _process.Admit(_declared);
        if (OnUnsafe is not null && _process.WhyUnsafe(_ => true) is { } why) OnUnsafe(why);
    }

    /// <remarks>A type that follows from the machine's declarations is part of its build, like the handlers. Any other
    /// type is configuration, which is rolled out one node at a time. Such a type is usable from the entry that records
    /// that all members have it (an "agreement"). Before the first one, all members are assumed to have the same types,
    /// as for commands.</remarks>
    public IPayloadCodec Under(Capabilities? agreed)
    {
        if (agreed is null) return Own.Codec;
        if (_agreed is not { } known || !ReferenceEquals(known.Agreed, agreed))
            _agreed = known = new AgreedCodec(agreed, TypesUnder(InOwnNames(agreed)).Codec);
        return known.Codec;
    }

    public DecodedPayload Inspect(Payload payload) => Own.Codec.Inspect(payload);

    public Payload Encode(object value, Capabilities readers, int format) =>
        Own.Codec.Encode(value, readers, format);

    public Payload EncodeState(object state, int format, Capabilities? readers) =>
        Own.Codec.EncodeState(state, format, readers is null ? null : InOwnNames(readers));

    public bool AlwaysReadsBack(Type type) => Own.Codec.AlwaysReadsBack(type);

    public bool AreAlike(Type type, Capabilities readers, int format) =>
        Own.Codec.AreAlike(type, readers, format);

    public IEnumerable<string> NamesOf(Type type) => Own.Codec.NamesOf(type);

    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesOf(IEnumerable<Type> types) =>
        Own.Codec.ShapesOf(types);

    // An agreement of format 5 lacks the subtypes of a base type that is plain or has an application serializer. A
    // marker distinguishes an agreement that omits a subtype from one that predates subtypes.
    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesForPeers(IEnumerable<Type> types)
    {
        var roots = types.ToList();
        var bases = roots.Where(type => !type.IsSealed).Intersect(Own.Bound).ToList();
        return PlainCases().SetItem(PlainCasesMarker, Capabilities.None.Commands)
            .SetItems(ShapesOf(roots.Union(Own.Bound.Where(type => bases.Exists(type.IsAssignableTo)))))
            .SetItems(bases.Select(type => KeyValuePair.Create(CasesOf(type), Capabilities.None.Commands)));
    }

    public ReadOnlyMemory<byte> Canonical(object value) => Comparing.Canonical(value);

    public ReadOnlyMemory<byte> Normalized(object value) => Comparing.Normalized(value);

    public bool HasCustomSerializer(Type type) => Own.Codec.HasCustomSerializer(type);

    public bool IsBound(Type type) => Own.Codec.IsBound(type);

    public IEnumerable<Type> TypesAssignableTo(Type type) => Own.Codec.TypesAssignableTo(type);

    public IEnumerable<Type> Registered => Own.Roots;

    public TypeContracts Contracts => Own.Contracts;

    public Payload Encode(object value, int format) => _process.Encode(value, format);

    public Payload EncodeAnswer(object value, int format) => _process.EncodeAnswer(value, format);

    public Payload EncodeStored(object value, int format, bool borrows, Func<object, ExtraMembers?>? extraOf = null) =>
        _process.EncodeStored(value, format, borrows, extraOf);

    public DirectCodec? DirectFor(Type type) => _process.DirectFor(type);

    public bool PassesThrough(object value) => _process.PassesThrough(value);

    public bool IsImmutable(Type type) => _process.IsImmutable(type);

    public bool MayShare(object value, int maxBytes) => _process.MayShare(value, maxBytes);

    public Payload Rewrite(Payload payload, int maxSize) => _process.Rewrite(payload, maxSize);

    public object Decode(Payload payload) => _process.Decode(payload);

    public DecodedPayload InspectStored(Payload payload) => _process.Inspect(payload).AsStored();

    public DecodedPayload InspectRow(Payload payload, Type declared) => _process.InspectRow(payload, declared);

    public object? ReadShown(ReadOnlySpan<byte> json, Type type, EditedMembers edited) =>
        _process.ReadShown(json, type, edited);

    public DecodedPayload InspectObjects(Payload payload, List<DecodedObject> objects) =>
        _process.InspectObjects(payload, objects);

    public object DecodeState(Payload payload) => _process.DecodeState(payload);

    Capabilities InOwnNames(Capabilities agreed) =>
        MovedTypes.Translate(agreed, Own.All.Types.SelectMany(NamesOf).Concat(_declared.Select(CasesOf)));

    static string CasesOf(Type type) => $"~cases of {TypeNames.Of(type)}";

    // Registered types with a plain base, such as the application's own IReadOnlyList<T>. Plain types have no shape, so
    // these are not reachable from any declared type.
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> PlainCases() =>
        ShapesOf(Own.Data.Types.Where(HasPlainBase));

    static bool HasPlainBase(Type type) => type.GetInterfaces().Any(PlainTypes.IsPlain)
        || (type.BaseType is { } parent && (PlainTypes.IsPlain(parent) || HasPlainBase(parent)));

    PayloadTypes TypesUnder(Capabilities agreed)
    {
        var bases = _declared.Where(type => agreed.Members.ContainsKey(CasesOf(type))).ToList();
        var names = agreed.Members.ContainsKey(PlainCasesMarker)
            ? agreed.Members : agreed.Members.SetItems(PlainCases());
        // The candidates come from the process, because an agreement of format 5 may have types that only another group
        // had declared.
        return Own.Exactly([.. TypesOfBuild(), .. process.Data.Types.Where(IsAgreed).Where(HasConvertersFor)],
            Own.Bound.FindAll(type => _declared.Contains(type) || IsAgreed(type) || !bases.Any(type.IsAssignableTo)));

        bool IsAgreed(Type type) => NamesOf(type).Any(names.ContainsKey);
    }

    // The node lacks converters that were registered after its start. It would write fields that no reader accepts.
    bool HasConvertersFor(Type type) => Own.Data.Types.Contains(type)
        || new PayloadTypeClosure(process.Contracts, TypeReach.Converters).Add([type]).Found
            .Where(process.Contracts.Converters.IsRegistered).All(Own.Contracts.Converters.IsRegistered);

    // A node cannot start without a converter that a declared type needs. One that only a derived type needs may be
    // missing, so such a type is not part of the build.
    IEnumerable<Type> TypesOfBuild()
    {
        var roots = _declared.Where(Own.Data.AdmitsAsDeclared).ToList();
        var required = Closure(roots, TypeReach.Converters).ToHashSet();
        return Closure(roots, TypeReach.DerivedTypes).Where(Own.Data.Types.Contains).Where(type =>
            required.Contains(type)
            || !Closure([type], TypeReach.Converters).Except(required).Any(Own.Contracts.Converters.IsRegistered));
    }

    IEnumerable<Type> Closure(IEnumerable<Type> roots, TypeReach reach) =>
        new PayloadTypeClosure(Own.Contracts, reach).Add(roots).Found;

    sealed record AgreedCodec(Capabilities Agreed, PayloadCodec Codec);
}
