using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using AkkaRaft.Serialization.Contracts;
using AkkaRaft.Serialization.Json;
using Akka.Actor;
using Akka.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>Uses the serializer that the application binds, else JSON; Hyperion for older nodes.</summary>
internal sealed class PayloadCodec(ExtendedActorSystem system, PayloadTypes types, PayloadBindings bindings)
    : IPayloadCodec
{
    readonly ConcurrentDictionary<Type, Serializer?> _bound = new();
    readonly HyperionPayloadSerializer _hyperion = new(system, types);
    readonly JsonPayloadSerializer _json = new(system, types);
    readonly ConditionalWeakTable<Abilities, JsonReaders> _readers = [];
    AdmittedSerializers _admitted = new(null, FrozenDictionary<int, Serializer>.Empty);

    // A leader asks for each command.
    Alike? _lastAlike;

    public static PayloadCodec Get(ActorSystem system) => PayloadTypes.Get(system).Codec;

    public void Admit(IEnumerable<Type> admitted)
    {
        List<Type>? unknown = null;
        foreach (var type in admitted)
        {
            if (!types.Admits(type)) (unknown ??= []).Add(type);
        }

        if (unknown is not null) types.Register([.. unknown]);
    }

    public Payload Encode(object value, int format)
    {
        var type = Admitted(value);
        var serializer = BoundTo(type) ?? (format >= Formats.Upgrades ? _json : _hyperion);
        try
        {
            if (serializer == _json) return _json.Write(value, new JsonWriting(types, format));
            // A copy: a serializer may return an array that the application goes on using, as Akka's for byte[] does.
            return Akka.Serialization.Serialization.WithTransport(system, (serializer, value), static written =>
                new Payload(
                    written.serializer.Identifier,
                    Akka.Serialization.Serialization.ManifestFor(written.serializer, written.value),
                    written.serializer.ToBinary(written.value).AsSpan().ToArray()));
        }
        catch (Exception e)
        {
            throw Unwritable(type, serializer, e);
        }
    }

    public Payload Encode(object value, Abilities readers)
    {
        var type = Admitted(value);
        if (AreAlike(type, readers)) return Encode(value, Formats.Upgrades);
        if (BoundTo(type) is { } own)
            throw Unwritable(type, own,
                JsonReaders.Unreadable($"\"{type}\" is not bound to serializer {own.Identifier} everywhere"));
        try
        {
            return _json.Write(value, new JsonWriting(types, Formats.Upgrades) { Readers = Of(readers) });
        }
        catch (Exception e)
        {
            throw Unwritable(type, _json, e);
        }
    }

    public Payload EncodeState(object state, int format, Abilities? readers)
    {
        var type = Admitted(state);
        if (format < ExtendedJson.Format || BoundTo(type) is not null)
            return readers is null ? Encode(state, format) : Encode(state, readers);
        try
        {
            var others = readers is null || AreAlike(type, readers) ? null : Of(readers);
            return _json.WriteGraph(state, new JsonWriting(types, format) { Readers = others });
        }
        catch (Exception e)
        {
            throw Unwritable(type, _json, e);
        }
    }

    public ReadOnlyMemory<byte> Canonical(object value)
    {
        var type = Admitted(value);

        // Whether Akka binds strings and numbers depends on the configuration of a node.
        if (BoundTo(type) is not (null or HyperionPayloadSerializer or JsonPayloadSerializer)
            && !(PlainTypes.IsPlain(type) && types.Data.Admits(type))) return Encode(value, Formats.Newest).Bytes;
        try
        {
            return _json.WriteCanonical(value);
        }
        catch (Exception e)
        {
            throw Unwritable(type, _json, e);
        }
    }

    public bool IsImmutable(Type type) => types.All.Mutability.IsImmutable(type);

    public bool AreAlike(Type type, Abilities readers)
    {
        if (BoundTo(type) is not { } own) return Of(readers).AreAlike(type, this);
        if (_lastAlike is { } last && last.Type == type && ReferenceEquals(last.Readers, readers)) return true;
        if (!readers.MembersOf(TypeNames.Of(type)).Contains(ShapeOf(own))) return false;
        _lastAlike = new Alike(type, readers);
        return true;
    }

    static string ShapeOf(Serializer own) => $"serializer {own.Identifier}";

    JsonReaders Of(Abilities readers) => _readers.GetValue(readers, static readers => new JsonReaders(readers));

    public Payload Rewrite(Payload payload, int format)
    {
        var mine = format >= Formats.Upgrades ? JsonPayloadSerializer.Id : HyperionPayloadSerializer.Id;
        if (payload.SerializerId == mine
            || payload.SerializerId is not (JsonPayloadSerializer.Id or HyperionPayloadSerializer.Id)) return payload;
        return Encode(Decode(payload), format);
    }

    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> ShapesOf(IEnumerable<Type> roots)
    {
        var closure = new PayloadTypeClosure(new HashSet<Type>());
        var bound = new List<(Type Type, Serializer To)>();
        foreach (var type in roots)
        {
            if (BoundTo(type) is { } own) bound.Add((type, own));
            else closure.Add(type);
        }

        // A field of a base type may hold an object of a derived type.
        List<Type> derived;
        while ((derived = [.. types.Data.Types.Where(type => !closure.Found.Contains(type)
            && closure.Found.Any(found => found.IsAssignableFrom(type)))]).Count > 0)
            derived.ForEach(closure.Add);

        var contracts = types.Contracts;
        return Abilities.None.Members
            .SetItems(
                from type in closure.Found
                from name in NamesOf(type)
                select KeyValuePair.Create(name, TypeShape.Of(type, contracts)))
            .SetItems(bound.Select(one => KeyValuePair.Create(TypeNames.Of(one.Type),
                Abilities.None.Commands.Add(ShapeOf(one.To)))));
    }

    public IEnumerable<string> NamesOf(Type type) =>
        types.Contracts.Changes.FormerNames(type).Prepend(TypeNames.Of(type));

    Type Admitted(object value)
    {
        ArgumentNullException.ThrowIfNull(value);
        var type = value.GetType();
        return types.Admits(type) ? type : throw new PayloadUnwritableException(
            type, $"An object of type \"{TypeNames.Of(type)}\" cannot be sent or stored: the type is not registered, "
                + $"so no node could read it. Nothing was sent. {PayloadTypes.HowToRegister("it")}.");
    }

    static PayloadUnwritableException Unwritable(Type type, Serializer serializer, Exception e) => new(
        type, $"An object of type \"{TypeNames.Of(type)}\" cannot be sent or stored: {serializer.GetType().Name} (id "
            + $"{serializer.Identifier}) cannot write it: {Innermost(e).Message}. Nothing was sent.", e);

    public object Decode(Payload payload) => Inspect(payload).Value;

    public DecodedPayload Inspect(Payload payload)
    {
        try
        {
            // First: a serializer may take four damaged bytes for a length.
            if (!payload.IsIntact)
                throw new SerializationException("the bytes are damaged: their checksum is not the one that was made "
                    + "of them");
            return Read(payload);
        }
        catch (Exception e)
        {
            throw new PayloadUnreadableException(
                payload.SerializerId, payload.Manifest,
                $"A payload of type \"{TypeNames.PresentIn(payload.Manifest)}\" (serializer {payload.SerializerId}, "
                + $"{payload.Bytes.Length} bytes) cannot be read: {Innermost(e).Message}. Nothing was changed.", e);
        }
    }

    DecodedPayload Read(Payload payload)
    {
        if (payload.SerializerId == JsonPayloadSerializer.Id) return _json.Read(payload.Bytes, payload.Manifest);
        if (payload.SerializerId == HyperionPayloadSerializer.Id)
            return new(_hyperion.Read(payload.Bytes, payload.Manifest));
        if (!Admitted().TryGetValue(payload.SerializerId, out var serializer))
        {
            throw new SerializationException(
                $"no registered type is bound to a serializer of id {payload.SerializerId} here. Bind it in "
                + "akka.actor.serialization-bindings as on the node that wrote it. "
                + $"{PayloadTypes.HowToRegister("the type")}");
        }

        // Akka loads the type that such a manifest names.
        if (serializer is not SerializerWithStringManifest && serializer.IncludeManifest
            && !types.All.AdmitsName(payload.Manifest))
            throw PayloadTypes.NotRegistered(payload.Manifest);
        // A copy: the object may keep the array that it is read from, and its owner may change it.
        var value = system.Serialization.Deserialize(payload.Bytes.ToArray(), payload.SerializerId, payload.Manifest)
            ?? throw new SerializationException("there is no object in the bytes");
        return types.Admits(value.GetType())
            ? new(value)
            : throw PayloadTypes.NotRegistered(TypeNames.Of(value.GetType()));
    }

    Serializer? BoundTo(Type type) => _bound.GetOrAdd(type, static (type, by) => by.BoundTo(type), bindings);

    // Only serializers of registered types: another one of the application may create any type that the bytes name.
    FrozenDictionary<int, Serializer> Admitted()
    {
        var admitted = Volatile.Read(ref _admitted);
        var registered = types.All;
        if (!ReferenceEquals(admitted.For, registered))
        {
            var byId = new Dictionary<int, Serializer>();
            foreach (var type in PlainTypes.Values.Append(typeof(byte[])).Concat(registered.Types))
            {
                if (BoundTo(type) is { } serializer) byId.TryAdd(serializer.Identifier, serializer);
            }

            admitted = new AdmittedSerializers(registered, byId.ToFrozenDictionary());
            Volatile.Write(ref _admitted, admitted);
        }

        return admitted.ById;
    }

    // Hyperion wraps the gate's exception once per level of nesting.
    static Exception Innermost(Exception e) => e.InnerException is { } inner ? Innermost(inner) : e;

    sealed record Alike(Type Type, Abilities Readers);

    sealed record AdmittedSerializers(PayloadTypeSet? For, FrozenDictionary<int, Serializer> ById);
}
