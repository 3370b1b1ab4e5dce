using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace AkkaRaft.Tests.Serialization.Types;

public sealed class CallbackTests : CodecTest
{
    [Theory, InlineData(Formats.First), InlineData(Formats.OwnLog), InlineData(Formats.Newest)]
    public void A_key_that_needs_its_callback_is_restored(int format) =>
        Restored(new HashSet<Tag> { new("a"), new("b") }, format).Contains(new Tag("A")).ShouldBeTrue();

    [Fact]
    public void All_callbacks_run_in_order_and_those_of_base_types_first()
    {
        var written = new Derived();

        var read = RoundTrip(written);

        written.Calls.ShouldBe("serializing json-serializing serialized json-serialized ");
        read.Stored.ShouldBe(1);
        read.Calls.ShouldBe("deserializing:0 json-deserializing deserialized:1 derived json-deserialized callback ");
    }

    [Fact]
    public void A_callback_changes_a_struct() => RoundTrip(new List<Doubled> { new(2) })[0].Twice.ShouldBe(4);

    [Fact]
    public void Callbacks_run_for_data_of_another_version()
    {
        Types.Register<Derived>();
        var manifest = Codec.Encode(new Derived(), Formats.Newest).Manifest;

        var read = (Derived)Codec.Decode(new Payload(7463, manifest, """[["Stored,Gone"],5,null]"""u8.ToArray()));

        read.Calls.ShouldBe("deserializing:0 json-deserializing deserialized:5 derived json-deserialized callback ");
    }

    /// <summary>A replica of release 0.2 runs none.</summary>
    [Fact]
    public void No_callback_runs_before_format_5()
    {
        var written = new Derived();

        RoundTrip(written, Formats.OwnLog).Calls.ShouldBeNull();

        written.Calls.ShouldBeNull();
    }

    public sealed class Tag(string text)
    {
        [NonSerialized]
        string _folded = text.ToUpperInvariant();

        public string Text { get; } = text;

        public override bool Equals(object? obj) => obj is Tag tag && tag._folded == _folded;

        public override int GetHashCode() => _folded.GetHashCode(StringComparison.Ordinal);

        [OnDeserialized]
        void Fold(StreamingContext context) => _folded = Text.ToUpperInvariant();
    }

    public record struct Doubled(int Value) : IJsonOnDeserialized
    {
        [field: NonSerialized]
        public int Twice { get; private set; }

        public void OnDeserialized() => Twice = 2 * Value;
    }

    public class Recording
    {
        public int Stored { get; private set; }

        [field: NonSerialized]
        public string? Calls { get; protected set; }

        [OnSerializing]
        void Serializing(StreamingContext context) => (Stored, Calls) = (1, Calls + "serializing ");

        [OnSerialized]
        void Serialized(StreamingContext context) => Calls += "serialized ";

        [OnDeserializing]
        void Deserializing(StreamingContext context) => Calls += $"deserializing:{Stored} ";

        [OnDeserialized]
        void Deserialized(StreamingContext context) => Calls += $"deserialized:{Stored} ";
    }

    public sealed class Derived : Recording, IJsonOnSerializing, IJsonOnSerialized, IJsonOnDeserializing,
        IJsonOnDeserialized, IDeserializationCallback
    {
        public void OnSerializing() => Calls += "json-serializing ";

        public void OnSerialized() => Calls += "json-serialized ";

        public void OnDeserializing() => Calls += "json-deserializing ";

        public void OnDeserialized() => Calls += "json-deserialized ";

        public void OnDeserialization(object? sender) => Calls += "callback ";

        [OnDeserialized]
        void Deserialized(StreamingContext context) => Calls += "derived ";
    }
}
