namespace AkkaRaft.Tests.Settings;

public sealed class HoconMistakesTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("akkaraft-mistakes-").FullName;
    readonly List<string> _warnings = [];

    Config Read(string text)
    {
        File.WriteAllText(Path.Combine(_folder, "my.conf"), text);
        return HoconFile.Read(Path.Combine(_folder, "my.conf"), _warnings.Add);
    }

    [Theory]
    [InlineData("a.b = 1\na { b = 2 }", "line 2: a.b is set there again, and line 1 has no effect")]
    [InlineData("a = ${?AKKARAFT_TEST_UNSET}\na = 2", "line 2: a is set there again, and line 1 has no effect")]
    [InlineData("a { b = 1 }\na = 2", "line 2: a is set there again, and line 1 has no effect")]
    [InlineData("a = \"C:\\new\"", "line 1: \"C:\\new\" has a control character in place of a backslash and a letter; "
        + "write \"C:/new\" or double each backslash")]
    [InlineData("a = \"x\ny\"", "line 1: the text that begins there ends in line 2; is a quote missing?")]
    [InlineData("a = 5;", "line 1: the semicolon belongs to the value 5;; HOCON needs none")]
    [InlineData("a = 'x'", "line 1: the quotes belong to the value 'x'; HOCON knows \" only")]
    [InlineData("a = \"${HOST}:1\"",
        "line 1: ${HOST} is inside quotes, where it is literal text; write \"...\"${HOST}\"...\"")]
    public void Is_read_and_warned_of(string text, string warning)
    {
        Read(text);

        _warnings[0].ShouldBe($"{Path.Combine(_folder, "my.conf")}, {warning}.");
    }

    [Theory]
    [InlineData("akka { a = 1 }\nakka { b = 2 }\nakka.c = 3\nakka = { d = 4 }")]
    [InlineData("a = 1\na = ${?AKKARAFT_TEST_UNSET}")]
    [InlineData("a = [{ x = 1 }, { x = 2 }]")]
    [InlineData("{\n  \"a\" : 1,\n  \"b\" : [\n    \"x\",\n  ]\n}\n")]
    [InlineData("a = \"C:\\\\new\"\nb = \"one\\ntwo\"\nc = \"\"\"C:\\new\"\"\"")]
    [InlineData("a { b { c = 1 } }\n  d {\n  e = 1\n}\nf {\n    g = 1 }")]
    public void Valid_text_causes_no_warning(string text)
    {
        Read(text);

        _warnings.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("a = 1\nb = [1, 2\nc = 3", "line 3")]
    [InlineData("a {\n b = [1, 2 }", "line 2: the list a.b = [ is not closed by ]")]
    [InlineData("a = [", "line 1: the list a = [ is not closed by ]")]
    [InlineData("\na = \"x\nb = 1\n", "line 2: a quote begins a text there that never ends")]
    [InlineData("a = \"x\nb = \"y\nc\"", "(The text that begins in line 1 ends in line 2; is a quote missing?)")]
    [InlineData("a =\nb = 2", "line 2: '=' appears where the value of a, line 1, would end")]
    [InlineData("a = http://x", "needs quotes")]
    [InlineData("a = “x”", "“ is a typographic quote")]
    [InlineData("a = \"C:\\data\"",
        "line 1: \\d means nothing within quotes; write \"C:/data\" or double each backslash")]
    [InlineData("\nhello world\n", "line 2: \"hello world\" has no value there; settings are key = value")]
    [InlineData("a += 1", "+= is not known to Akka.NET")]
    [InlineData("a = x@y", "a text with '@' needs quotes")]
    [InlineData("a = $x", "needs quotes")]
    [InlineData("akka {\n  a = 1\n  }\n  b = 2\n}\nc = 3", "line 5: } closes nothing")]
    [InlineData("{ a = 1 } }", "line 1: } closes nothing")]
    [InlineData("\nakka { raft { a = 1 }\nc = 3", "line 2: { is never closed")]
    [InlineData("a = [1,,2]", "there is a comma too many")]
    public void Is_refused_with_its_line(string text, string why) =>
        Should.Throw<HoconFileException>(() => Read(text)).Message.ShouldContain(why);

    /// <summary>Each would end the process by a stack overflow.</summary>
    [Fact]
    public void Unbounded_nesting_is_refused()
    {
        string Repeated(string text) => string.Concat(Enumerable.Repeat(text, 100_000));

        foreach (var text in new[] { "a = " + Repeated("["), Repeated("a {"), Repeated("a."), "a = "
            + Repeated("[{ a = ") })
            Should.Throw<HoconFileException>(() => Read(text)).Message.ShouldContain("are nested there");
        Should.Throw<HoconFileException>(() =>
            Read(string.Join('\n', Enumerable.Range(0, 50_000).Select(i => $"a{i} = ${{a{i + 1}}}"))))
            .Message.ShouldContain("too many others");
    }

    [Fact]
    public void A_file_may_set_again_what_it_includes()
    {
        File.WriteAllText(Path.Combine(_folder, "base.conf"), "a { x = 1, y = 1, z = ${x} }\nx = 5");

        var config = Read("include \"base.conf\"\na.x = 2\nb { include \"base.conf\" }");

        _warnings.ShouldBeEmpty();
        config.GetInt("a.x").ShouldBe(2);
        config.GetInt("a.y").ShouldBe(1);
        config.GetInt("a.z").ShouldBe(5);
        config.GetInt("b.a.z").ShouldBe(5);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
