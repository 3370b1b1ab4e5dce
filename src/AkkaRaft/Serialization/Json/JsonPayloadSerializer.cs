using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace AkkaRaft.Serialization.Json;

/// <summary>Writes and reads the types that <c>PayloadTypes</c> allows, as JSON with member names.</summary>
internal sealed class JsonPayloadSerializer : SerializerWithStringManifest
{
    public const int Id = 7463;

    // Lazy, because Akka creates serializers before the system has extensions.
    readonly Lazy<PayloadTypes> _types;

    readonly ConcurrentDictionary<Type, DirectCodec> _direct = new();

    volatile JsonForms? _forms;

    public JsonPayloadSerializer(ExtendedActorSystem system) : this(system, null)
    {
    }

    public JsonPayloadSerializer(ExtendedActorSystem system, PayloadTypes? types) : base(system) =>
        _types = new(() => types ?? PayloadTypes.Get(system));

    public override int Identifier => Id;

    public override string Manifest(object o) => _types.Value.Contracts.NameOf(o.GetType());

    // Akka computes the manifest separately, so it cannot have the suffix of ExtendedJson.
    public override byte[] ToBinary(object obj) =>
        Write(obj, new JsonWriting(_types.Value, PayloadFormat.FirstJson)).Bytes.ToArray();

    public DirectCodec DirectFor(Type type) => _direct.TryGetValue(type, out var known) && known.IsCurrent
        ? known
        : _direct[type] = new DirectCodec(type, _types.Value);

    public Payload Write(object value, in JsonWriting writing)
    {
        if (writing is { Readers: null, ExtraOf: null, Identities: null } && DirectFor(value.GetType()) is var direct
            && direct.Write(value, writing.Rules.RefusesRepeats) is { IsEmpty: false } json)
            return new Payload(Id, direct.Manifest, json.ToArray());
        var root = RootOf(value);
        if (writing.IsLossless) StandIn.RequireLossless(value, root.Type);
        using var seen = writing.Rules.RefusesRepeats ? SeenObjects.For(root.Type, writing.Types) : null;
        return PayloadOf(root, writing, JsonOutput.Write(
            writing with { Seen = seen }, root, static (output, root) => output.WriteExact(root.Form, root.Value)));
    }

    /// <summary>Like <see cref="Write"/>, but an object that is reachable twice is read as one.</summary>
    public Payload WriteGraph(object value, JsonWriting writing)
    {
        var identities = new IdentityWriter(writing.Types.Data.Mutability);
        writing = writing with { Identities = identities };
        var payload = Write(value, writing);
        if (!identities.HasShared) return payload;
        var root = RootOf(value);
        payload = PayloadOf(root, writing,
            JsonOutput.Write(writing, root, (output, root) => identities.WriteGraph(output, root.Form, root.Value)));

        // Not every cycle can be restored. Read the payload back, because an unreadable snapshot must not replace the
        // log.
        if (identities.HasCycle) Read(payload.Bytes, payload.Manifest);
        return payload;
    }

    /// <summary>See <see cref="IPayloadCodec.Canonical"/>.</summary>
    public byte[] WriteCanonical(object value, bool isNormalized) => JsonOutput.Write(
        new JsonWriting(_types.Value, PayloadFormat.Current) { IsCanonical = true, IsNormalized = isNormalized },
        RootOf(value),
        static (output, root) =>
        {
            if (PlainTypes.IsPlain(root.Type)) root.Form.WriteObject(output, root.Value);
            else output.WriteNamed(TypeNames.Of(root.Type), root.Form, root.Value);
        }).Bytes;

    public override object FromBinary(byte[] bytes, string manifest) => Read(bytes, manifest).Value;

    public DecodedPayload Read(ReadOnlyMemory<byte> bytes, string manifest, bool isState = false,
        List<DecodedObject>? objects = null)
    {
        var types = _types.Value;
        var name = ExtendedJson.Unmarked(manifest);
        var type = types.Data.Find(name) ?? throw UnknownType(types, name);
        // A snapshot may be too large to risk reading it twice.
        if (!isState && objects is null && DirectFor(type) is var direct && manifest == direct.Manifest
            && direct.Read(bytes.Span) is { } value) return new DecodedPayload(value) { IsVerbatim = true };
        var read = JsonInput.Read(
            Forms(types).Exact(type), type, bytes, types, ExtendedJson.IsMarked(manifest), isState, objects);
        return name == types.Contracts.NameOf(type) ? read : read with { IsOfOtherVersion = true };
    }

    static Payload PayloadOf(Root root, in JsonWriting writing, (byte[] Bytes, bool IsExtended) written)
    {
        if (root.ExtendedFor is { } type && !writing.Format.IsExtended) throw writing.Types.TooEarly(type);
        var contracts = writing.Types.Contracts;
        var name = writing.Readers?.ManifestOf(root.Type, contracts) ?? contracts.NameOf(root.Type);
        var isExtended = written.IsExtended || root.ExtendedFor is not null;
        return new Payload(Id, isExtended ? ExtendedJson.Marked(name) : name, written.Bytes);
    }

    Root RootOf(object value)
    {
        var (type, types) = (value.GetType(), _types.Value);
        if (types.Compatible.Admits(type)) return new Root(value, type, Forms(types).Exact(type), null);
        var standIn = StandIn.Of(value, typeof(object), types) ?? throw types.Refusal(type);
        return new Root(standIn.Value, standIn.Type, Forms(types).Exact(standIn.Type), type);
    }

    static SerializationException UnknownType(PayloadTypes types, string manifest) =>
        types.All.AdmitsName(manifest)
            ? new($"the type \"{manifest}\" has a serializer of its own now, and this data was written without it. "
            + "Take the type out of akka.actor.serialization-bindings, and bind a new one instead")
            : types.Data.Unknown(manifest);

    JsonForms Forms(PayloadTypes types)
    {
        var forms = _forms;
        return forms?.Contracts == types.Contracts ? forms : _forms = JsonForms.Of(types.Contracts);
    }

    // ExtendedFor is the object's own type if that needs ExtendedJson, and otherwise null.
    readonly record struct Root(object Value, Type Type, JsonForm Form, Type? ExtendedFor);
}
