using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Util;
using AkkaRaft.Persistence.Formats;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using JsonSerializer = Newtonsoft.Json.JsonSerializer;

namespace AkkaRaft.Persistence.Commands;

/// <summary>Reads events with the service's serializers, and shows the objects as JSON.</summary>
/// <remarks>Newtonsoft.Json writes a member by the type of its value, so an abstract member loses nothing.</remarks>
[SuppressMessage("Design", "CA1031", Justification = "The application's code may throw anything; the list goes on.")]
internal sealed class DecodedEvents(ActorSystem system)
{
    readonly JsonSerializer _json = new()
    {
        ReferenceLoopHandling = ReferenceLoopHandling.Ignore,
        // By default, a wrapper that equals its content counts as a loop, and the content is left out.
        EqualityComparer = ReferenceEqualityComparer.Instance,
        Converters = { new StringEnumConverter(), new AsText() },
    };

    public ShownEvent Show(Payload payload)
    {
        try
        {
            var value = payload.ToObject(system);
            return new ShownEvent(value.GetType().ToString(), JsonOf(value));
        }
        catch (Exception unreadable)
        {
            var stored = new JsonObject
            {
                ["serializer"] = payload.Serializer,
                ["base64"] = Convert.ToBase64String(payload.Bytes.Span),
            };
            return new ShownEvent(payload.Manifest, stored, unreadable.GetBaseException().Message);
        }
    }

    JsonNode? JsonOf(object value)
    {
        try
        {
            using var text = new StringWriter(CultureInfo.InvariantCulture);
            using var writer = new ShallowWriter(text);
            _json.Serialize(writer, value);
            var json = JsonNode.Parse(text.ToString(),
                documentOptions: new JsonDocumentOptions { MaxDepth = ShownEvent.MaxDepth });
            // A type with only private fields may still describe itself.
            return json is JsonObject { Count: 0 } && value.ToString() is var own && own != value.GetType().ToString()
                ? own
                : json;
        }
        catch (Exception)
        {
            return value.ToString();
        }
    }

    /// <summary>Writes an actor reference, a path or an address as text, and not as the objects behind it.</summary>
    sealed class AsText : JsonConverter<ISurrogated>
    {
        public override bool CanRead => false;

        public override void WriteJson(JsonWriter writer, ISurrogated? value, JsonSerializer serializer) =>
            writer.WriteValue(value is IActorRef actor ? actor.Path.ToString() : value?.ToString());

        public override ISurrogated ReadJson(JsonReader reader, Type objectType, ISurrogated? existingValue,
            bool hasExistingValue, JsonSerializer serializer) => throw new NotSupportedException("It only writes.");
    }

    /// <summary>A property that makes a new object of its own type would otherwise overflow the stack.</summary>
    sealed class ShallowWriter(TextWriter text) : JsonTextWriter(text)
    {
        public override void WriteStartObject()
        {
            if (Top >= ShownEvent.MaxDepth) throw new JsonWriterException("The value is nested too deeply.");
            base.WriteStartObject();
        }
    }
}
