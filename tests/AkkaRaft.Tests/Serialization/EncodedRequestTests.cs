using System.Collections.Immutable;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

/// <summary>The forms of a command on its way from a client through the leader, and of a result.</summary>
public sealed class EncodedRequestTests : CodecTest
{
    const int MaxSize = 64 * 1024;

    [Theory, InlineData(Formats.First), InlineData(Formats.OwnLog), InlineData(Formats.Newest)]
    public void The_first_command_of_a_client_may_hold_what_later_ones_may(int groupFormat)
    {
        var written = Written(new Sum([1, 2], Enumerable.Range(3, 2)), knownFormat: Formats.First);

        var entry = Codec.Rewrite(written.For(groupFormat), groupFormat, MaxSize);

        var read = Codec.Decode(entry).ShouldBeOfType<Sum>();
        read.Numbers.Concat(read.More).ShouldBe([1, 2, 3, 4]);
        written.For(Formats.First).SerializerId.ShouldBe(7462, "a leader of release 0.1 reads nothing else");
    }

    [Fact]
    public void A_first_command_that_the_first_format_cannot_hold_is_left_to_the_leader()
    {
        object[] commands = [new Link(new Uri("https://example.org")), default(ImmutableArray<int>), new int[20_000]];

        foreach (var command in commands)
        {
            var written = Written(command, knownFormat: Formats.First);

            written.Size.ShouldBeLessThanOrEqualTo(MaxSize);
            Codec.Decode(Codec.Rewrite(written.For(Formats.First), Formats.Newest, MaxSize))
                .ShouldBeOfType(command.GetType());
        }

        Should.Throw<PayloadUnwritableException>(
            () => Codec.Rewrite(Written(commands[0], Formats.First).For(Formats.First), Formats.OwnLog, MaxSize))
            .Message.ShouldContain("needs format 5");
    }

    [Theory, InlineData(Formats.First), InlineData(Formats.Newest)]
    public void A_command_that_is_too_long_as_json_keeps_its_comparer(int knownFormat)
    {
        var upload = Upload.Of(64_000);
        var written = Written(upload, knownFormat);

        var entry = Codec.Rewrite(written.For(Formats.Newest), Formats.Newest, MaxSize);

        written.Size.ShouldBeLessThanOrEqualTo(MaxSize);
        entry.ShouldBeSameAs(written.Newest);
        var read = Codec.Decode(entry).ShouldBeOfType<Upload>();
        read.Headers.ContainsKey("etag").ShouldBeTrue();
        read.Body.ShouldBe(upload.Body);
    }

    /// <summary>The binary form has the number of an enum member, which an inserted member changes.</summary>
    [Theory, InlineData(Formats.Tables), InlineData(Formats.Newest)]
    public void A_long_command_or_result_has_the_names_of_its_enum_members(int format)
    {
        var command = new Daily(DayOfWeek.Friday, Upload.Of(55_000).Body);
        Payload[] sent =
        [
            Written(command, Formats.First).For(Formats.First), Written(command, Formats.First).For(format),
            Written(command, format).For(format), Codec.Encode(command, format),
        ];

        foreach (var entry in sent.Select(payload => Codec.Rewrite(payload, format, MaxSize)))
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
        var packed = Written(Upload.Of(64_000), Formats.Newest).Newest;

        Codec.Rewrite(packed, Formats.Newest, packed.Size - 1).ShouldBeSameAs(packed);
    }

    [Fact]
    public void The_first_command_of_a_client_keeps_its_comparer()
    {
        var entry = Codec.Rewrite(Written(Upload.Of(1), Formats.First).For(Formats.First), Formats.Newest, MaxSize);

        Codec.Decode(entry).ShouldBeOfType<Upload>().Headers.ContainsKey("etag").ShouldBeTrue();
    }

    [Fact]
    public void Before_format_5_such_a_command_has_the_bytes_of_release_0_2()
    {
        var upload = Upload.Of(52_000);
        var written = Written(upload, Formats.Upgrades);

        written.For(Formats.OwnLog).ShouldBe(Codec.Encode(upload, Formats.First));
        Codec.Rewrite(written.Older!, Formats.OwnLog, MaxSize).ShouldBeSameAs(written.Older);
        Codec.Rewrite(written.Newest, Formats.OwnLog, MaxSize).SerializerId.ShouldBe(7462);
    }

    [Fact]
    public void A_result_that_is_too_long_as_json_keeps_its_comparer()
    {
        Types.Register<Upload>();

        var result = Codec.Rewrite(Codec.Encode(Upload.Of(52_000), Formats.Newest), Formats.Newest, MaxSize);

        result.Size.ShouldBeLessThanOrEqualTo(MaxSize);
        Codec.Decode(result).ShouldBeOfType<Upload>().Headers.ContainsKey("etag").ShouldBeTrue();
    }

    [Fact]
    public void Numbers_that_fit_only_in_the_binary_form_are_a_result_but_no_entry()
    {
        var random = new Random(1);
        var numbers = Enumerable.Range(0, 5000).Select(_ => random.NextDouble()).ToArray();
        var (json, limit) = (Codec.Encode(numbers, Formats.Newest), Codec.Encode(numbers, Formats.First).Size);

        var result = EncodedResult.Of(Codec, json, Formats.Newest, limit);

        result.Size.ShouldBe(limit);
        Codec.Decode(result).ShouldBeOfType<double[]>().ShouldBe(numbers);
        Codec.Rewrite(json, Formats.Newest, limit).Size.ShouldBeInRange(limit + 1, limit * 5 / 4);
    }

    [Fact]
    public void Compression_does_not_raise_the_limit() =>
        Written(Upload.Of(1) with { Body = new byte[2 * MaxSize] }, Formats.Newest).Size.ShouldBeGreaterThan(MaxSize);

    [Theory, InlineData(1), InlineData(4), InlineData(5)]
    public void Corrupt_compressed_bytes_are_unreadable(int at)
    {
        var packed = Written(Upload.Of(52_000), Formats.Newest).Newest;
        var bytes = packed.Bytes[..^10].ToArray();
        bytes[at] ^= 0xFF;

        Should.Throw<PayloadUnreadableException>(() => Codec.Decode(new Payload(7463, packed.Manifest, bytes)));
    }

    EncodedRequest Written(object command, int knownFormat)
    {
        Codec.Admit([command.GetType()]);
        return EncodedRequest.Of(Codec, command, knownFormat, MaxSize);
    }

    public sealed record Sum(IReadOnlyList<int> Numbers, IEnumerable<int> More);

    public sealed record Daily(DayOfWeek Day, byte[] Body);

    public sealed record Link(Uri Target);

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
