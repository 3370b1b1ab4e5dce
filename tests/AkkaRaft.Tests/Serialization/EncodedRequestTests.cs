using AkkaRaft.Client;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

/// <summary>The forms of a command on its way from a client through the leader, and of a result.</summary>
public sealed class EncodedRequestTests : CodecTest
{
    const int MaxSize = 64 * 1024;

    /// <summary>A new client of release 0.6 sends that form until it has learned the group's format.</summary>
    [Fact]
    public void A_leader_turns_a_command_in_the_binary_form_into_json()
    {
        Types.Register<Daily>();
        var binary = Codec.Encode(new Daily(DayOfWeek.Friday, [1]), Formats.First);

        var entry = Codec.Rewrite(binary, MaxSize);

        entry.ShouldBe(Written(new Daily(DayOfWeek.Friday, [1])));
    }

    [Fact]
    public void A_command_that_is_too_long_as_json_keeps_its_comparer()
    {
        var upload = Upload.Of(64_000);
        var written = Written(upload);

        var entry = Codec.Rewrite(written, MaxSize);

        written.Size.ShouldBeLessThanOrEqualTo(MaxSize);
        entry.ShouldBeSameAs(written);
        var read = Codec.Decode(entry).ShouldBeOfType<Upload>();
        read.Headers.ContainsKey("etag").ShouldBeTrue();
        read.Body.ShouldBe(upload.Body);
    }

    /// <summary>The binary form has the number of an enum member, which an inserted member changes.</summary>
    [Fact]
    public void A_long_command_or_result_has_the_names_of_its_enum_members()
    {
        var command = new Daily(DayOfWeek.Friday, Upload.Of(55_000).Body);
        Payload[] sent =
            [Written(command), Codec.Encode(command, Formats.First), Codec.Encode(command, Formats.Newest)];

        foreach (var entry in sent.Select(payload => Codec.Rewrite(payload, MaxSize)))
        {
            entry.SerializerId.ShouldBe(7463);
            entry.Size.ShouldBeLessThanOrEqualTo(MaxSize);
            PayloadText.Of(entry, raw: true).ShouldContain("Friday");
            Codec.Decode(entry).ShouldBeOfType<Daily>().Body.ShouldBe(command.Body);
        }
    }

    [Fact]
    public void A_compressed_command_at_the_limit_is_not_compressed_again()
    {
        var packed = Written(Upload.Of(64_000));

        Codec.Rewrite(packed, packed.Size - 1).ShouldBeSameAs(packed);
    }

    [Fact]
    public void A_result_that_is_too_long_as_json_keeps_its_comparer()
    {
        Types.Register<Upload>();

        var result = Codec.Rewrite(Codec.Encode(Upload.Of(52_000), Formats.Newest), MaxSize);

        result.Size.ShouldBeLessThanOrEqualTo(MaxSize);
        Codec.Decode(result).ShouldBeOfType<Upload>().Headers.ContainsKey("etag").ShouldBeTrue();
    }

    [Fact]
    public void Numbers_that_fit_only_in_the_binary_form_are_a_result_but_no_entry()
    {
        var random = new Random(1);
        var numbers = Enumerable.Range(0, 5000).Select(_ => random.NextDouble()).ToArray();
        var (json, limit) = (Codec.Encode(numbers, Formats.Newest), Codec.Encode(numbers, Formats.First).Size);

        var result = EncodedResult.Of(Codec, json, limit);

        result.Size.ShouldBe(limit);
        Codec.Decode(result).ShouldBeOfType<double[]>().ShouldBe(numbers);
        Codec.Rewrite(json, limit).Size.ShouldBeInRange(limit + 1, limit * 5 / 4);
    }

    [Fact]
    public void Compression_does_not_raise_the_limit() =>
        Should.Throw<CommandRejectedException>(() => Written(Upload.Of(1) with { Body = new byte[2 * MaxSize] }));

    [Theory, InlineData(1), InlineData(4), InlineData(5)]
    public void Corrupt_compressed_bytes_are_unreadable(int at)
    {
        var packed = Written(Upload.Of(52_000));
        var bytes = packed.Bytes[..^10].ToArray();
        bytes[at] ^= 0xFF;

        Should.Throw<PayloadUnreadableException>(() => Codec.Decode(new Payload(7463, packed.Manifest, bytes)));
    }

    Payload Written(object command) =>
        new RequestEncoder(Codec, RaftClientSettings.Default.WithMaxPayloadSize(MaxSize))
            .Encode(isCommand: true, command).Whole;

    public sealed record Sum(IReadOnlyList<int> Numbers, IEnumerable<int> More);

    public sealed record Daily(DayOfWeek Day, byte[] Body);

    public sealed record Upload(Dictionary<string, string> Headers, byte[] Body)
    {
        public static Upload Of(int bytes)
        {
            var body = new byte[bytes];
            new Random(1).NextBytes(body);
            return new Upload(new(StringComparer.OrdinalIgnoreCase) { ["ETag"] = "1" }, body);
        }
    }
}
