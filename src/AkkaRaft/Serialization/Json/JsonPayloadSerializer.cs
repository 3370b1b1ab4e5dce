using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace AkkaRaft.Serialization.Json;

/// <summary>Writes and reads admitted types as JSON with the names of their members.</summary>
internal sealed class JsonPayloadSerializer : SerializerWithStringManifest
{
    public const int Id = 7463;

    // Lazy: Akka makes serializers before the system has extensions.
    readonly Lazy<PayloadTypes> _types;

    volatile JsonForms? _forms;

    public JsonPayloadSerializer(ExtendedActorSystem system) : this(system, null)
    {
    }

    public JsonPayloadSerializer(ExtendedActorSystem system, PayloadTypes? types) : base(system) =>
        _types = new(() => types ?? PayloadTypes.Get(system));

    public override int Identifier => Id;

    public override string Manifest(object o) => _types.Value.Contracts.NameOf(o.GetType());

    public override byte[] ToBinary(object obj)
    {
        var types = _types.Value;
        return JsonOutput.Write(Forms(types).Exact(obj.GetType()), obj, types);
    }

    /// <summary>For nodes with other versions of the types.</summary>
    public Payload Write(object obj, JsonReaders readers)
    {
        var types = _types.Value;
        return new Payload(
            Id, readers.ManifestOf(obj.GetType(), types.Contracts),
            JsonOutput.Write(JsonForms.Of(types.Contracts).Exact(obj.GetType()), obj, types, readers));
    }

    public override object FromBinary(byte[] bytes, string manifest) => Read(bytes, manifest).Value;

    public DecodedPayload Read(ReadOnlyMemory<byte> bytes, string manifest)
    {
        var types = _types.Value;
        var type = types.Data.Find(manifest) ?? throw NotHere(types, manifest);
        var read = JsonInput.Read(Forms(types).Exact(type), bytes.Span, types);
        return manifest == types.Contracts.NameOf(type) ? read : read with { IsOfOtherVersion = true };
    }

    static SerializationException NotHere(PayloadTypes types, string manifest) =>
        types.All.AdmitsName(manifest)
            ? new($"the type \"{manifest}\" has a serializer of its own now, and this data was written without it. "
            + "Take the type out of akka.actor.serialization-bindings, and bind a new one instead")
            : types.Data.Unknown(manifest);

    JsonForms Forms(PayloadTypes types)
    {
        var forms = _forms;
        return forms?.Contracts == types.Contracts ? forms : _forms = JsonForms.Of(types.Contracts);
    }
}
