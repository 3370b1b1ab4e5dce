using System.Text;
using AkkaRaft.Samples.Hashmap.Driving;

namespace AkkaRaft.Samples.Hashmap.Tests;

public sealed class DriveTextTests
{
    const string Key = "café “x” 😀\u2028";
    static readonly string s_clean = $$"""
        {"id":1,"op":"get","key":"{{Key}}"}
        {"id":"é","op":"put","key":"k","value":"{{Key}}"}

        """.Replace("\r\n", "\n");

    static async Task<List<DriveLine>> Lines(byte[] input)
    {
        var lines = new List<DriveLine>();
        await foreach (var line in LineReader.Read(new OneByOne(input)))
            lines.Add(DriveLine.Parse(line.ShouldNotBeNull()));
        return lines;
    }

    [Theory]
    [InlineData("utf-8", false, "\n")]
    [InlineData("utf-8", true, "\n")]
    [InlineData("utf-8", true, "\r\n")]
    [InlineData("utf-16", true, "\n")]
    [InlineData("utf-16", true, "\r\n")]
    [InlineData("utf-16BE", true, "\r\n")]
    public async Task Input_with_a_byte_order_mark_and_other_line_ends_says_the_same(
        string encoding, bool hasMark, string lineEnd)
    {
        var code = Encoding.GetEncoding(encoding);
        byte[] input = [.. hasMark ? code.Preamble.ToArray() : [], .. code.GetBytes(s_clean.Replace("\n", lineEnd))];

        var lines = await Lines(input);

        lines.Select(line => line.Error).ShouldAllBe(error => error == null);
        lines.Select(line => line.Id).ShouldBe(["1", "\"é\""]);
        lines[0].Operation.ShouldBe(new Get(Key));
        lines[1].Operation.ShouldBe(new Put("k", "\"café “x” \\uD83D\\uDE00\\u2028\""));
    }

    [Fact]
    public async Task Files_that_were_joined_have_a_mark_in_the_middle_and_a_last_line_without_end()
    {
        var file = Encoding.UTF8.GetBytes("\ufeff{\"id\":1,\"op\":\"get\",\"key\":\"k\"}");

        var lines = await Lines([.. file, (byte)'\n', .. file]);

        lines.Select(line => line.Operation).ShouldBe([new Get("k"), new Get("k")]);
    }

    /// <summary>A text reader would turn the byte into U+FFFD and store another value.</summary>
    [Theory]
    [InlineData("latin1", """{"id":7,"op":"put","key":"k","value":"café"}""", "7")]
    [InlineData("latin1", """{"id":7,"op":"get","key":"é"}""", "7")]
    [InlineData("latin1", """{"id":"é","op":"get","key":"k"}""", "null")]
    [InlineData("latin1", "é", "null")]
    public void A_legacy_code_page_is_refused_with_the_remedy(string encoding, string line, string id)
    {
        var read = DriveLine.Parse(Encoding.GetEncoding(encoding).GetBytes(line));

        read.Operation.ShouldBeNull();
        read.Id.ShouldBe(id);
        read.Error.ShouldNotBeNull().ShouldContain("It is not text in UTF-8.");
        read.Error.ShouldContain("iconv -f WINDOWS-1252 -t UTF-8");
    }

    [Fact]
    public void Replacement_character_that_was_given_is_a_text_like_others() =>
        DriveLine.Parse("""{"op":"get","key":"caf�"}"""u8.ToArray()).Operation.ShouldBe(new Get("caf\ufffd"));

    [Theory]
    [InlineData("D83D 0078")]
    [InlineData("DE00")]
    [InlineData("D83D D83D DE00")]
    public async Task Half_a_surrogate_pair_in_utf_16_is_refused(string units)
    {
        var key = string.Concat(units.Split(' ').Select(unit => (char)Convert.ToUInt16(unit, 16)));
        var text = $$"""{"id":1,"op":"get","key":"{{key}}"}""";
        byte[] input = [0xFF, 0xFE, .. text.SelectMany(unit => BitConverter.GetBytes(unit))];

        var line = (await Lines(input)).ShouldHaveSingleItem();

        line.Operation.ShouldBeNull();
        line.Error.ShouldNotBeNull().ShouldContain("It is not text");
    }

    [Fact]
    public async Task End_within_a_character_of_utf_16_is_refused()
    {
        byte[] input = [0xFE, 0xFF, .. Encoding.BigEndianUnicode.GetBytes("""{"id":1,"op":"get","key":"k"}"""), 0];

        (await Lines(input)).ShouldHaveSingleItem().Error.ShouldNotBeNull().ShouldContain("It is not text");
    }

    [Theory]
    [InlineData("{\"op\":\"get\",\"key\":\"k\"}\r{\"op\":\"get\",\"key\":\"k\"}\r", "carriage return")]
    [InlineData("{\"id\":1}\u2028{\"id\":2}", "no typographic quotes")]
    [InlineData("{\u201cid\u201d:1}", "no typographic quotes")]
    [InlineData("{\"op\":\"get\u201d,\"key\":\"k\"}", "no typographic quotes")]
    [InlineData("{\"id\":\u00a01}", "no typographic quotes")]
    [InlineData("{\u0000\"\u0000", "UTF-16")]
    public void A_character_that_resembles_json_syntax_is_named(string line, string cause)
    {
        var read = DriveLine.Parse(Encoding.UTF8.GetBytes(line));

        read.Operation.ShouldBeNull();
        read.Error.ShouldNotBeNull().ShouldContain(cause);
    }

    sealed class OneByOne(byte[] bytes) : MemoryStream(bytes)
    {
        public override int Read(Span<byte> buffer) => base.Read(buffer[..Math.Min(1, buffer.Length)]);
    }
}
