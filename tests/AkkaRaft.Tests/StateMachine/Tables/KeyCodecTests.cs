using System.Buffers;
using AkkaRaft.Tests.Serialization.Direct;
using AkkaRaft.Tests.Serialization.Json;

namespace AkkaRaft.Tests.StateMachine.Tables;

/// <summary>The compiled codec of a key gives the bytes, values and errors of the general path.</summary>
public sealed class KeyCodecTests
{
    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void Both_paths_write_the_same_bytes_and_read_the_same_keys_of_generated_types(int seed)
    {
        var emitted = new EmittedTypes(seed);
        foreach (var sampled in Enumerable.Range(0, 8).Select(_ => emitted.Key(2)).Append(emitted.KeyOfAllLeaves()))
        {
            var type = new KeyType(sampled.Type);
            for (var i = 0; i < 50; i++)
            {
                var (key, general) = (sampled.Next(), new ArrayBufferWriter<byte>());
                type.Write(general, key);
                var bytes = general.WrittenSpan;
                type.Encode(key).ToArray().ShouldBe(bytes.ToArray());
                type.Decode(bytes).ShouldBeWhole(type.Read(ref bytes));
            }
        }
    }

    [Fact]
    public void A_stored_number_that_does_not_fit_is_not_cut()
    {
        Should.Throw<OverflowException>(() => Reread<(int, long), (int, int)>((1, 1L << 32)));
        Should.Throw<OverflowException>(() => Reread<int, ulong>(-1));
        Should.Throw<InvalidDataException>(() => Reread<int, (int, int)>(1));
    }

    [Fact]
    public void A_record_that_is_null_or_derived_is_refused()
    {
        var type = new KeyType(typeof((int, Shelf)));
        Should.Throw<ArgumentException>(() => type.Encode((1, (Shelf?)null)).ToArray())
            .Message.ShouldContain("has null");
        Should.Throw<ArgumentException>(() => type.Encode<(int, Shelf)>((1, new TopShelf())).ToArray())
            .Message.ShouldContain(nameof(TopShelf));
    }

    static TRead Reread<TWritten, TRead>(TWritten key) =>
        new KeyType(typeof(TRead)).Decode<TRead>(new KeyType(typeof(TWritten)).Encode(key));

    record Shelf(int Number);

    sealed record TopShelf() : Shelf(1);
}
