namespace AkkaRaft.Serialization;

/// <summary>The codec of one node, whose types are fixed at its start.</summary>
/// <remarks>
/// <para>The registry of a process grows with each type that a client sends or asks for, and with each other group. So
/// it must not decide which commands a leader accepts, what a node tells its peers, or what a state may hold. For those
/// the node has its own registry: the types of its machine, and what the application registered before the start.
/// </para>
/// <para>The registry of the process is a superset. It serves where a difference cannot change the state: for results,
/// and for reading stored data, where a missing type stops the node. It also writes the values of entries before format
/// 6, which must have the outcome that they have in release 0.3.</para>
/// </remarks>
internal sealed class MachineCodec(PayloadTypes process) : IPayloadCodec
{
    const string PlainCasesMark = "~cases of plain types";

    readonly PayloadCodec _process = process.Codec;

    // Copied at the first Admit: the machine's constructor may register types.
    readonly Lazy<PayloadTypes> _own = new(process.ExplicitOnly);
    volatile Type[] _declared = [];
    volatile AgreedCodec? _agreed;

    PayloadTypes Own => _own.Value;

    /// <summary>Takes all types of the machine, before its first entry.</summary>
    public void Admit(IEnumerable<Type> types)
    {
        _declared = [.. types];
        Own.Codec.Admit(_declared);
        _process.Admit(_declared);
    }

    /// <remarks>
    /// A type that follows from the machine's declarations belongs to its build, as the handlers do. Any other is a
    /// setting, which nodes get one at a time. It counts from the entry that says that all members have it. Before the
    /// first agreement the members are taken to be alike, as they are for commands.
    /// </remarks>
    public IPayloadCodec Under(Capabilities? agreed)
    {
        if (agreed is null) return Own.Codec;
        if (_agreed is not { } known || !ReferenceEquals(known.Agreed, agreed))
            _agreed = known = new AgreedCodec(agreed, TypesUnder(agreed).Codec);
        return known.Codec;
    }

    public DecodedPayload Inspect(Payload payload) => Own.Codec.Inspect(payload);

    public Payload Encode(object value, Capabilities readers, int format = Formats.Upgrades) =>
        Own.Codec.Encode(value, readers, format);

    public Payload EncodeState(object state, int format, Capabilities? readers) =>
        Own.Codec.EncodeState(state, format, readers);

    public bool AlwaysReadsBack(Type type) => Own.Codec.AlwaysReadsBack(type);

    public bool AreAlike(Type type, Capabilities readers, int format = Formats.Newest) =>
        Own.Codec.AreAlike(type, readers, format);

    public IEnumerable<string> NamesOf(Type type) => Own.Codec.NamesOf(type);

    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesOf(IEnumerable<Type> types) =>
        Own.Codec.ShapesOf(types);

    // Release 0.3 does not name the cases of a base type that is plain or has a serializer of the application. A mark
    // tells an agreement that omits a case from one that knows nothing of cases.
    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesForPeers(IEnumerable<Type> types)
    {
        var roots = types.ToList();
        var bases = roots.Where(type => !type.IsSealed).Intersect(Own.Bound).ToList();
        return PlainCases().SetItem(PlainCasesMark, Capabilities.None.Commands)
            .SetItems(ShapesOf(roots.Union(Own.Bound.Where(type => bases.Exists(type.IsAssignableTo)))))
            .SetItems(bases.Select(type => KeyValuePair.Create(CasesOf(type), Capabilities.None.Commands)));
    }

    // The bytes must be those of the contracts that ShapesOf describes, also after a late converter.
    public ReadOnlyMemory<byte> Canonical(object value) =>
        (Own.Contracts == process.Contracts ? _process : Own.Codec).Canonical(value);

    public Payload Encode(object value, int format) => _process.Encode(value, format);

    public Payload EncodeStored(object value, int format, bool borrows) =>
        _process.EncodeStored(value, format, borrows);

    public bool PassesThrough(object value) => _process.PassesThrough(value);

    public bool IsImmutable(Type type) => _process.IsImmutable(type);

    public Payload Rewrite(Payload payload, int format, int maxSize = int.MaxValue) =>
        _process.Rewrite(payload, format, maxSize);

    public object Decode(Payload payload) => _process.Decode(payload);

    public object DecodeState(Payload payload) => _process.DecodeState(payload);

    static string CasesOf(Type type) => $"~cases of {TypeNames.Of(type)}";

    // Such as the application's own IReadOnlyList<T>. Plain types have no shape, so no declared type leads to these.
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> PlainCases() =>
        ShapesOf(Own.Data.Types.Where(HasPlainBase));

    static bool HasPlainBase(Type type) => type.GetInterfaces().Any(PlainTypes.IsPlain)
        || (type.BaseType is { } parent && (PlainTypes.IsPlain(parent) || HasPlainBase(parent)));

    PayloadTypes TypesUnder(Capabilities agreed)
    {
        var bases = _declared.Where(type => agreed.Members.ContainsKey(CasesOf(type))).ToList();
        var names = agreed.Members.ContainsKey(PlainCasesMark) ? agreed.Members : agreed.Members.SetItems(PlainCases());
        // From the process: release 0.3 also agreed on types that only another group had declared.
        return Own.Exactly([.. OfBuild(), .. process.Data.Types.Where(IsAgreed).Where(HasConvertersFor)],
            Own.Bound.FindAll(type => _declared.Contains(type) || IsAgreed(type) || !bases.Any(type.IsAssignableTo)));

        bool IsAgreed(Type type) => NamesOf(type).Any(names.ContainsKey);
    }

    // Without a converter that came after the start, the node would write fields that no reader accepts.
    bool HasConvertersFor(Type type) => Own.Data.Types.Contains(type)
        || new PayloadTypeClosure(process.Contracts, TypeReach.Converters).Add([type]).Found
            .Where(process.Contracts.Converters.IsRegistered).All(Own.Contracts.Converters.IsRegistered);

    // Without a converter that a declared type needs, no node starts. One that only a derived type needs may be absent.
    IEnumerable<Type> OfBuild()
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
