using System.Text;
using AkkaRaft.Samples.Common;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Tests;

public sealed class TypedTextTests
{
    /// <summary>The words of <c>hashmap put KEY VALUE</c> as .NET and Linux have them.</summary>
    static string? FaultIn(string key, byte[] typedKey) => TypedArguments.FaultIn(
        ["put", key, "1"], [.. "/usr/bin/hashmap\0put\0"u8, .. typedKey, .. "\0"u8, .. "1\0"u8]);

    [Theory]
    [InlineData("caf\ufffd")]
    [InlineData("caf\ufffd\ufffd")]
    public void Argument_with_invalid_utf_8_is_named_with_its_position(string asDotNetHasIt)
    {
        var fault = FaultIn(asDotNetHasIt, Encoding.Latin1.GetBytes("café"));

        fault.ShouldNotBeNull().ShouldStartWith("Argument 2 is not valid UTF-8: byte 4, after caf, is 0xE9");
        fault.ShouldContain("Nothing was done");
    }

    [Theory]
    [InlineData("caf\ufffd")]
    [InlineData("")]
    public void Replacement_character_may_be_typed(string key) =>
        FaultIn(key, Encoding.UTF8.GetBytes(key)).ShouldBeNull();

    [Fact]
    public void The_bytes_of_another_command_line_are_ignored()
    {
        FaultIn("other\ufffd", "key"u8.ToArray()).ShouldBeNull();
        FaultIn("key", [0xE9]).ShouldBeNull();
        TypedArguments.FaultIn(["a\ufffd", "b"], "b\0"u8.ToArray()).ShouldBeNull();
    }

    [Theory]
    [InlineData("“text”", "typographic quotation mark (“, U+201C")]
    [InlineData("−5", "typographic dash (−, U+2212")]
    [InlineData("{\n\"a\":\n «b»}", "at byte 9 there is a typographic quotation mark («, U+00AB")]
    [InlineData("[\"a”]", "begin or end at byte 4")]
    public void A_character_that_makes_json_invalid_is_named(string text, string cause)
    {
        JsonValue.TryParse(text, out _, out var error).ShouldBeFalse();

        error.ShouldNotBeNull().ShouldContain(cause);
    }

    [Theory]
    [InlineData("\"“a” – b\u00a0c 😀 👩‍🔧 e\u0301 שלום　\u200f\ufeff\"")]
    [InlineData("""{"😀":["\\","\\u00e9","\n\u0000\u007F\u0085\u2028","\"","\\\\"]}""")]
    [InlineData("\"\ue000\"")]
    [InlineData("\"\"")]
    public void Value_is_printed_as_it_was_given(string given)
    {
        JsonValue.TryParse(given, out var stored, out _).ShouldBeTrue();

        PrintedJson.Of(stored).ShouldBe(given);
    }

    [Theory]
    [InlineData("\"\\ud83d\"")]
    [InlineData("\"\\ud83d\\u0041\"")]
    [InlineData("\"\\ude00\\ud83d\"")]
    [InlineData("\"\\u0022\\u005c\"")]
    public void An_escape_without_a_printable_character_stays(string json) => PrintedJson.Of(json).ShouldBe(json);

    [Fact]
    public void Dash_that_begins_no_option_is_named_and_what_was_understood_is_not()
    {
        Signs.In(["get", "k", "—local"], ["Unrecognized command or argument '—local'."])
            .ShouldHaveSingleItem().ShouldStartWith("\"—local\" has a typographic dash (—, U+2014");
        Signs.In(["get", "—local", "k"], ["Unrecognized command or argument 'k'."]).ShouldHaveSingleItem();
        Signs.In(["get", "“k”", "--x"], ["Unrecognized command or argument '--x'."]).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("./hashmap-data/1", "./hashmap-data/1")]
    [InlineData("my data; é", "'my data; é'")]
    [InlineData("it's", @"'it'\''s'")]
    [InlineData("", "''")]
    public void A_quoted_word_is_one_argument_to_the_shell(string word, string typed)
    {
        if (!OperatingSystem.IsWindows()) ShellWord.Of(word).ShouldBe(typed);
    }

    [Fact]
    public void Long_text_is_not_truncated_within_an_emoji() =>
        ShortText.Of(new string('x', 79) + "😀😀").ShouldBe(new string('x', 79) + "...");
}
