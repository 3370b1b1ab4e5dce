using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using AkkaRaft.Collections;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// Encodes a type with the serializer that the application binds to it, and otherwise as JSON.
/// <see cref="PayloadFormat"/> says where older formats differ.
/// </summary>
internal sealed class PayloadCodec(ExtendedActorSystem system, PayloadTypes types, PayloadBindings bindings)
    : IPayloadCodec
{
    readonly ConcurrentDictionary<Type, Serializer?> _bound = new();
    readonly HyperionPayloadSerializer _hyperion = new(system, types);
    readonly JsonPayloadSerializer _json = new(system, types);
    readonly ConditionalWeakTable<Capabilities, JsonReaders> _readers = [];
    AdmittedSerializers _admitted = new(null, FrozenDictionary<int, Serializer>.Empty);

    // Akka's serializer for byte[] is the identity, so byte arrays can skip all lookups.
    readonly Lazy<int?> _plainBytesId =
        new(() => bindings.BoundTo(typeof(byte[])) is { } bound && bound.GetType() == typeof(ByteArraySerializer)
            ? bound.Identifier : null);

    // Caches the last positive result of AreAlike, which a leader calls for each command.
    Alike? _lastAlike;

    public static PayloadCodec Get(ActorSystem system) => PayloadTypes.Get(system).Codec;

    /// <inheritdoc cref="PayloadBindings.ReadsOnlySafe" />
    public bool ReadsOnlySafe
    {
        get => bindings.ReadsOnlySafe;
        set => bindings.ReadsOnlySafe = value;
    }

    public void Admit(IEnumerable<Type> admitted)
    {
        List<Type>? unknown = null;
        foreach (var type in admitted)
        {
            if (!types.IsRegistered(type)) (unknown ??= []).Add(type);
        }

        if (unknown is not null) types.Admit(unknown);
    }

    public bool Lacks(Type type, Capabilities agreed) => PlainTypes.IsPlain(type)
        ? PayloadTypeClosure.PartsOf(type).Any(part => Lacks(part, agreed))
        : !types.Admits(type) && NamesOf(type).Any(name => MovedTypes.IsAmong(name, agreed.Members.Keys));

    public bool AlwaysReadsBack(Type type) => types.AlwaysReadsBack(type);

    public Payload Encode(object value, int format) => Write(value, new(format), readers: null);

    public Payload EncodeAnswer(object value, int format) =>
        Write(value, new(format), readers: null, use: PayloadUse.Answer);

    public Payload EncodeStored(object value, int format, bool borrows, Func<object, ExtraMembers?>? extraOf = null) =>
        Write(value, new(format), readers: null, use: borrows ? PayloadUse.Borrowed : PayloadUse.Kept, isStored: true,
            extraOf: extraOf);

    public DirectCodec? DirectFor(Type type) => BoundTo(type) is null ? _json.DirectFor(type) : null;

    public bool PassesThrough(object value) => value.GetType() == typeof(byte[]) && _plainBytesId.Value is not null;

    public Payload Encode(object value, Capabilities readers, int format) =>
        RequireReadable(Write(value, new(format), readers), value.GetType());

    public Payload EncodeState(object state, int format, Capabilities? readers)
    {
        var target = new PayloadFormat(format);
        // Only JSON can be written for readers with other versions of the types.
        if (readers is not null && !target.IsJson) target = PayloadFormat.FirstJson;
        return Write(state, target, readers, keepsIdentity: target.IsExtended, isStored: true);
    }

    Payload Write(object value, PayloadFormat format, Capabilities? readers, bool keepsIdentity = false,
        PayloadUse use = PayloadUse.Kept, bool isStored = false, Func<object, ExtraMembers?>? extraOf = null)
    {
        ArgumentNullException.ThrowIfNull(value);
        if (readers is null && PassesThrough(value) && _plainBytesId.Value is { } id
            && ((byte[])value).Length <= PayloadLimit.Bytes)
            return new Payload(id, "", use == PayloadUse.Borrowed ? (byte[])value : ((byte[])value).AsSpan().ToArray());
        var type = AdmittedTypeOf(value);
        // Akka's string serializer replaces an unpaired surrogate by U+FFFD.
        var needsJson = value is string text && format.IsLossless && !StringForm.IsWellFormed(text);
        var own = types.Admits(type) && !needsJson ? BoundTo(type) : null;
        var serializer = own ?? (format.IsJson ? _json : _hyperion);
        try
        {
            var others = readers is null || (types.Admits(type) && AreAlike(type, readers, format.Number))
                ? null : Of(readers);
            if (own is not null && others is not null)
                throw JsonReaders.Unreadable($"\"{type}\" is not bound to serializer {own.Identifier} everywhere");
            if (serializer == _json)
            {
                var writing = new JsonWriting(types, format)
                {
                    Readers = others, IsLossless = isStored && format.IsLossless, ExtraOf = extraOf,
                    Rules = ValueRules.Current,
                };
                return keepsIdentity ? _json.WriteGraph(value, writing) : _json.Write(value, writing);
            }

            if (own is null && !types.Admits(type)) throw ExtendedJson.TooEarly(type);

            return BoundSerializers.Write(system, serializer, value, use);
        }
        catch (Exception e)
        {
            throw Unwritable(type, serializer, e);
        }
    }

    /// <summary>Decodes a re-encoded command as a check: an unreadable one would stop every replica.</summary>
    public Payload RequireReadable(Payload payload, Type type)
    {
        try
        {
            Decode(payload);
            return payload;
        }
        catch (PayloadUnreadableException cause)
        {
            throw Unwritable(type, _json, cause);
        }
    }

    public ReadOnlyMemory<byte> Canonical(object value) => Canonical(value, isNormalized: false);

    public ReadOnlyMemory<byte> Normalized(object value) => Canonical(value, isNormalized: true);

    ReadOnlyMemory<byte> Canonical(object value, bool isNormalized)
    {
        var type = AdmittedTypeOf(value);

        // Whether Akka binds strings and numbers depends on the configuration of a node.
        if (BoundTo(type) is not (null or HyperionPayloadSerializer or JsonPayloadSerializer)
            && !(PlainTypes.IsPlain(type) && types.Data.Admits(type)))
            return Write(value, PayloadFormat.Current, readers: null).Bytes;
        try
        {
            return _json.WriteCanonical(value, isNormalized);
        }
        catch (Exception e)
        {
            throw Unwritable(type, _json, e);
        }
    }

    public bool IsImmutable(Type type) => types.All.Mutability.IsImmutable(type);

    public bool MayShare(object value, int maxBytes) => types.Shared.SizeBound(value) <= maxBytes;

    public bool AreAlike(Type type, Capabilities readers, int format)
    {
        if (BoundTo(type) is not { } own) return Of(readers).AreAlike(type, new PayloadFormat(format).IsExtended, this);
        if (_lastAlike is { } last && last.Type == type && ReferenceEquals(last.Readers, readers)) return true;
        if (!readers.MembersOf(TypeNames.Of(type)).Contains(ShapeOf(own))) return false;
        _lastAlike = new Alike(type, readers);
        return true;
    }

    static string ShapeOf(Serializer own) => $"serializer {own.Identifier}";

    JsonReaders Of(Capabilities readers) => _readers.GetValue(readers, static readers => new JsonReaders(readers));

    public Payload Rewrite(Payload payload, int maxSize) =>
        payload.SerializerId is JsonPayloadSerializer.Id or HyperionPayloadSerializer.Id
            ? LegacyPayloads.Rewrite(this, payload, maxSize)
            : payload;

    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesOf(IEnumerable<Type> roots) =>
        ShapesOf(roots, isExtended: true);

    /// <summary>Describes the types (<see cref="TypeShape"/>); unless extended, as before format 5.</summary>
    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesOf(
        IEnumerable<Type> roots, bool isExtended)
    {
        var closure = new PayloadTypeClosure(types.Contracts, isExtended ? TypeReach.Converters : TypeReach.Fields);
        var registered = isExtended ? types.Data : types.Compatible;
        var bound = new List<(Type Type, Serializer To)>();
        foreach (var type in roots)
        {
            if (BoundTo(type) is { } own) bound.Add((type, own));
            else closure.Add([type]);
        }

        // A field of a base type may hold an object of a derived type.
        List<Type> derived;
        while ((derived = [.. registered.Types.Where(type => !closure.Found.Contains(type)
            && closure.Found.Any(found => found.IsAssignableFrom(type)))]).Count > 0)
            closure.Add(derived);

        return Capabilities.None.Members
            .SetItems(
                from type in closure.Found
                from name in NamesOf(type)
                select KeyValuePair.Create(name, isExtended ? ShapeOf(type) : types.Contracts.ShapeOf(type)))
            .SetItems(bound.Select(one => KeyValuePair.Create(TypeNames.Of(one.Type),
                Capabilities.None.Commands.Add(ShapeOf(one.To)))));
    }

    ImmutableSortedSet<string> ShapeOf(Type type)
    {
        var isConverted = types.Contracts.Converters.Find(type) is not null;
        var members = isConverted && !types.Compatible.Admits(type)
            ? Capabilities.None.Commands : types.Contracts.ShapeOf(type);
        return isConverted ? members.Add(Converter.Shape) : members;
    }

    public bool HasCustomSerializer(Type type) =>
        types.Bound.Exists(bound => bound.IsAssignableTo(type) && !PlainTypes.IsPlain(bound));

    public bool IsBound(Type type) => types.Bound.Contains(type) && !PlainTypes.IsPlain(type);

    public IEnumerable<Type> TypesAssignableTo(Type type) => types.Data.Types.Where(type.IsAssignableFrom);

    public IEnumerable<Type> Registered => types.Roots;

    public TypeContracts Contracts => types.Contracts;

    public TypeChanges Changes => types.Contracts.Changes;

    public PayloadConverters Converters => types.Contracts.Converters;

    public IEnumerable<string> NamesOf(Type type) =>
        types.Contracts.Changes.FormerNames(type).Prepend(TypeNames.Of(type));

    Type AdmittedTypeOf(object value)
    {
        ArgumentNullException.ThrowIfNull(value);
        var type = value.GetType();
        return types.Admits(type) || StandIn.ExistsFor(type, types) ? type : throw new PayloadUnwritableException(
            type, $"An object of type \"{TypeNames.Of(type)}\" cannot be sent or stored: the type is not registered, "
                + $"so no node could read it. Nothing was sent. {PayloadTypes.HowToRegister("it")}. In place of an "
                + "anonymous type use a record; of a table, cell or grouping, its ToDictionary(), Value or ToList().");
    }

    static PayloadUnwritableException Unwritable(Type type, Serializer serializer, Exception e) => new(
        type, $"An object of type \"{TypeNames.Of(type)}\" cannot be sent or stored: {serializer.GetType().Name} (id "
            + $"{serializer.Identifier}) cannot write it: {ReasonOf(e)}. Nothing was sent.", Printable(e));

    public object Decode(Payload payload) => Inspect(payload).Value;

    public object DecodeState(Payload payload)
    {
        try
        {
            return Inspect(payload, isState: true).Value;
        }
        catch (PayloadUnreadableException) when (LegacyPayloads.WithCallbacks(payload) is { } marked)
        {
            return Inspect(marked, isState: true).Value;
        }
    }

    public DecodedPayload Inspect(Payload payload) => Inspect(payload, isState: false);

    public DecodedPayload InspectRow(Payload payload, Type declared) =>
        RenamedRows.TryRead(payload, declared, types) ?? Inspect(payload).AsStored();

    public object? ReadShown(ReadOnlySpan<byte> json, Type type, EditedMembers edited) =>
        JsonInput.ReadShown(json, type, types, edited);

    public DecodedPayload InspectObjects(Payload payload, List<DecodedObject> objects) =>
        Inspect(payload, isState: false, objects).AsStored();

    DecodedPayload Inspect(Payload payload, bool isState, List<DecodedObject>? objects = null)
    {
        try
        {
            // Check this first: a serializer could interpret four corrupt bytes as a huge length.
            if (!payload.IsIntact)
                throw new SerializationException("the bytes are corrupt: their checksum does not match");
            return Read(payload, isState, objects);
        }
        catch (Exception e)
        {
            throw new PayloadUnreadableException(
                payload.SerializerId, payload.Manifest,
                $"A payload of type \"{TypeNames.CurrentIn(payload.Manifest)}\" (serializer {payload.SerializerId}, "
                + $"{payload.Bytes.Length} bytes) cannot be read: {ReasonOf(e)}. Nothing was changed.", Printable(e));
        }
    }

    DecodedPayload Read(Payload payload, bool isState, List<DecodedObject>? objects)
    {
        if (payload.SerializerId == JsonPayloadSerializer.Id)
            return _json.Read(payload.Bytes, payload.Manifest, isState, objects);
        if (payload.SerializerId == _plainBytesId.Value) return new(payload.Bytes.ToArray());
        if (payload.SerializerId == HyperionPayloadSerializer.Id)
        {
            // A leader applies such a command as its admission has decoded it, and the followers must see the same.
            using var rules = LegacyReading.ForFormat(Formats.First);
            return new(_hyperion.Read(payload.Bytes, payload.Manifest));
        }

        if (!AllowedSerializers().TryGetValue(payload.SerializerId, out var serializer))
        {
            throw new SerializationException(WhyUnsafe(bound => bound.Identifier == payload.SerializerId)
                ?? $"no registered type is bound to a serializer of id {payload.SerializerId} here. Bind it in "
                + "akka.actor.serialization-bindings as on the node that wrote it. "
                + $"{PayloadTypes.HowToRegister("the type")}");
        }

        // Akka loads the type that such a manifest names, so it must get the name of the registered type.
        if (serializer is not SerializerWithStringManifest && serializer.IncludeManifest)
        {
            var name = TypeNames.Of(
                types.All.Find(payload.Manifest) ?? throw PayloadTypes.NotRegistered(payload.Manifest));
            if (name != payload.Manifest && !LegacyReading.HasNoFallbacks)
                payload = new Payload(payload.SerializerId, name, payload.Bytes);
        }

        var value = BoundSerializers.Read(system, serializer, payload)
            ?? throw new SerializationException("there is no object in the bytes");
        return types.Admits(value.GetType())
            ? new(value)
            : throw PayloadTypes.NotRegistered(TypeNames.Of(value.GetType()));
    }

    Serializer? BoundTo(Type type) => RecentlyBound[type];

    TypeCache<Serializer?> RecentlyBound =>
        field ??= new(type => _bound.GetOrAdd(type, static (type, by) => by.BoundTo(type), bindings));

    /// <summary>Why one of these serializers of registered types is not one of <see cref="SafeSerializers"/>.</summary>
    public string? WhyUnsafe(Func<Serializer, bool> which) => Bindings(types.All)
        .Where(bound => which(bound.To) && !SafeSerializers.Include(bound.To))
        .Select(bound => SafeSerializers.WhyNot(bound.Type, bound.To)).FirstOrDefault();

    IEnumerable<(Type Type, Serializer To)> Bindings(PayloadTypeSet registered) =>
        from type in registered.Types.Append(typeof(byte[])).Concat(PlainTypes.Values)
        let serializer = BoundTo(type)
        where serializer is not null
        select (type, serializer);

    // Only the serializers of registered types are allowed. Any other could instantiate whatever type the bytes name.
    FrozenDictionary<int, Serializer> AllowedSerializers()
    {
        var admitted = Volatile.Read(ref _admitted);
        var (registered, onlySafe) = (types.All, bindings.ReadsOnlySafe);
        if (!ReferenceEquals(admitted.For, registered) || admitted.OnlySafe != onlySafe)
        {
            var byId = new Dictionary<int, Serializer>();
            foreach (var (_, serializer) in Bindings(registered))
            {
                if (!onlySafe || SafeSerializers.Include(serializer)) byId.TryAdd(serializer.Identifier, serializer);
            }

            admitted = new AdmittedSerializers(registered, byId.ToFrozenDictionary(), onlySafe);
            Volatile.Write(ref _admitted, admitted);
        }

        return admitted.ById;
    }

    // Hyperion wraps the exception for an unregistered type once per level of nesting.
    static string ReasonOf(Exception e)
    {
        while (e.InnerException is { } inner) e = inner;
        return UserErrors.MessageOf(e);
    }

    // It may come from a converter, a callback, a constructor or a lazy sequence of the application.
    static Exception Printable(Exception e) => UserErrors.Restore(UserErrors.Capture(e));

    sealed record Alike(Type Type, Capabilities Readers);

    sealed record AdmittedSerializers(PayloadTypeSet? For, FrozenDictionary<int, Serializer> ById,
        bool OnlySafe = false);
}
