using AkkaRaft.Samples.Common;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Tests;

public sealed class TypedTextTests
{
    [Theory]
    [InlineData("“text”"), InlineData("−5"), InlineData("[\"a”]")]
    public void Invalid_json_with_typographic_characters_gets_a_hint(string text)
    {
        JsonValue.TryParse(text, out _, out var error).ShouldBeFalse();

        error.ShouldNotBeNull().ShouldContain("no typographic quotes, dashes or spaces");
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
