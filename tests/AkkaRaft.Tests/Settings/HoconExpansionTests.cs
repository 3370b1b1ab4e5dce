namespace AkkaRaft.Tests.Settings;

/// <summary>No text overflows the stack or takes exponential time, here or in Akka's later use of the result.</summary>
public sealed class HoconExpansionTests
{
    static string Lines(int count, Func<int, string> line) =>
        string.Join('\n', Enumerable.Range(1, count).Select(line));

    static string Refusal(string text) => Should.Throw<HoconFileException>(() => HoconFile.Parse(text)).Message;

    [Theory]
    [InlineData("a = [${b}]\nb = ${a}", "line 1: ${b}")]
    [InlineData("a = [${b}]\nb = [${a}]", "line 1: ${b}")]
    [InlineData("a = [{ b = [${a}] }]", "line 1: ${a}")]
    [InlineData("a { b = [${a}] }", "line 1: ${a}")]
    [InlineData("a { b = ${a} { c = 1 } }", "line 1: ${a}")]
    [InlineData("x = ${a.b} ${y}\na { b = ${a} }\ny = {}", "line 2: ${a}")]
    public void A_cycle_is_refused_with_the_line_of_a_substitution_in_it(string text, string place) =>
        Refusal(text).ShouldContain($"{place} leads back to itself");

    [Fact]
    public void A_merge_of_two_cycles_is_refused() =>
        Refusal("x = ${a.n} ${b.n}\na { n = ${a} }\nb { n = ${b} }").ShouldMatch(@"line \d: \$\{");

    [Theory]
    [InlineData("a = ${a} { y = N }")]
    [InlineData("a = ${?a} ${a} { y = N }")]
    [InlineData("a = ${a} { inner { z = N }, y = N }")]
    [InlineData("a = ${a}\na.y = N")]
    public void A_block_may_be_merged_with_itself_many_times(string line)
    {
        var merges = Lines(200, n => line.Replace("N", $"{n}"));

        var config = HoconFile.Parse("b.z = 0\na { x = 1, inner = ${b} }\n" + merges);

        (config.GetInt("a.x"), config.GetInt("a.y")).ShouldBe((1, 200));
    }

    /// <summary>N is the line's number, and P that of the line before.</summary>
    [Theory, Slow]
    [InlineData("a = x", "a = ${a}${a}")]
    [InlineData("a = [x]", "a = ${a} ${a}")]
    [InlineData("a0 = x", "aN = ${aP}${aP}")]
    [InlineData("a0 = x", "aN = [${aP}, ${aP}]")]
    [InlineData("a0 = x", "aN { l = ${aP}, r = ${aP} }")]
    public void A_value_that_doubles_with_each_line_is_refused(string first, string line) =>
        Refusal($"{first}\n{Lines(60, n => line.Replace("N", $"{n}").Replace("P", $"{n - 1}"))}")
            .ShouldMatch(@"line \d+: \$\{a\d*\} makes the configuration too large");

    [Fact]
    public void Blocks_that_substitutions_nest_too_deeply_are_refused() =>
        Refusal("a0 = x\n" + Lines(300, n => $"a{n} {{ b = ${{a{n - 1}}} }}")).ShouldContain("nests more than");

    [Fact]
    public void An_unset_variable_leaves_no_key_in_a_copy_of_its_block() =>
        HoconFile.Parse("a { k = ${?AKKARAFT_TEST_UNSET}, l = 1 }\nb = ${a} { m = 2 }")
            .Root.GetChildObject("b").GetObject().Items.Keys.ShouldBe(["l", "m"], ignoreOrder: true);

    [Theory]
    [InlineData("", "a{}", 300_000)]
    [InlineData("a = ", "{}", 300_000)]
    public void A_very_long_line_is_read(string start, string repeated, int count) =>
        HoconFile.Parse($"b = 1, {start}{string.Concat(Enumerable.Repeat(repeated, count))}").GetInt("b").ShouldBe(1);

    [Fact]
    public void A_file_without_an_end_is_refused()
    {
        var endless = OperatingSystem.IsWindows() ? typeof(object).Assembly.Location : "/dev/zero";

        Should.Throw<HoconFileException>(() => HoconFile.Read(endless)).Message.ShouldContain("longer than");
    }
}
