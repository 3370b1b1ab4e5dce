using System.Reflection;
using System.Text;
using Akka.Configuration.Hocon;

namespace AkkaRaft.Tests.Settings;

public sealed class HoconFileTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("akkaraft-hocon-").FullName;

    string PathOf(string name) => Path.Combine(_folder, name);

    Config Read(byte[] bytes)
    {
        File.WriteAllBytes(PathOf("my.conf"), bytes);
        return HoconFile.Read(PathOf("my.conf"));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_byte_order_mark_is_no_part_of_the_first_key(string encoding)
    {
        var saved = Encoding.GetEncoding(encoding);

        var config = Read([.. saved.GetPreamble(), .. saved.GetBytes("akka.raft.node-id = é\r\nb = 2")]);

        config.GetString("akka.raft.node-id").ShouldBe("é");
        config.GetInt("b").ShouldBe(2);
    }

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public void Lines_end_as_they_do_anywhere(string end) =>
        Read(Encoding.UTF8.GetBytes($"# first{end}a = 1 # one{end}b = 2{end}")).GetInt("b").ShouldBe(2);

    [Theory, InlineData("say \"hi\""), InlineData("name = \"\""), InlineData("\""), InlineData("")]
    public void A_text_in_triple_quotes_may_end_with_quotes(string text) =>
        HoconFile.Parse($"a = \"\"\"{text}\"\"\"\nb = 1").GetString("a").ShouldBe(text);

    [Fact]
    public void Another_encoding_is_named()
    {
        Should.Throw<HoconFileException>(() => Read([.. "a = 1\nb = "u8, 0xE9, 0x0A, 0x0A]))
            .Message.ShouldContain("line 2: it is not text in UTF-8");
        Should.Throw<HoconFileException>(() => Read(Encoding.Unicode.GetBytes("a = 1"))).Message
            .ShouldContain("UTF-16 without a byte order mark");
        Should.Throw<HoconFileException>(() => Read([0xFF, 0xFE, 0, 0, .. Encoding.UTF32.GetBytes("a = 1")])).Message
            .ShouldContain("UTF-32");
    }

    [Fact]
    public void A_file_that_is_not_there_is_named()
    {
        Should.Throw<HoconFileException>(() => HoconFile.Read(PathOf("none.conf"))).Message
            .ShouldBe($"{PathOf("none.conf")} cannot be used: there is no such file.");
        Should.Throw<HoconFileException>(() => HoconFile.Read(_folder)).Message.ShouldContain("folder");
    }

    /// <summary>All files of this repository and of Akka.</summary>
    [Fact]
    public void Files_mean_what_they_mean_to_Akka()
    {
        Type[] akkas =
        [
            typeof(Config), typeof(Akka.Remote.RemoteSettings),
            typeof(Akka.Persistence.Persistence), typeof(Akka.Persistence.Sql.SqlPersistence),
        ];
        var theirs = akkas.SelectMany(type => Resources(type.Assembly)).ToList();
        theirs.Count.ShouldBeGreaterThanOrEqualTo(5);
        foreach (var text in RepositoryRoot.Files("", "*.conf").Select(file => RepositoryRoot.Read(file))
            .Where(text => !HasVariables(text)).Concat(theirs))
        {
            var warnings = new List<string>();
            File.WriteAllText(PathOf("my.conf"), text);

            var config = HoconFile.Read(PathOf("my.conf"), warnings.Add);

            if (!theirs.Contains(text)) warnings.ShouldBeEmpty();
            var (ours, read) = (Flat(config.Root), Flat(ConfigurationFactory.ParseString(text).Root));
            ours.Except(read).Where(line => !IsLostByAkka(line)).ShouldBeEmpty();
            read.Except(ours).ShouldBeEmpty();
        }
    }

    // Akka's parser has no variables.
    static bool HasVariables(string text) => text.Contains("${NODE}", StringComparison.Ordinal);

    // A block is merged over ${another} there, and Akka's parser loses the other.
    static bool IsLostByAkka(string line) =>
        line.StartsWith("/akka/reliable-delivery/work-pulling/producer-controller/", StringComparison.Ordinal)
        || line.StartsWith("/akka/remote/dot-netty/udp/", StringComparison.Ordinal);

    static IEnumerable<string> Resources(Assembly assembly)
    {
        foreach (var name in assembly.GetManifestResourceNames()
            .Where(name => name.EndsWith(".conf", StringComparison.Ordinal)))
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
            yield return reader.ReadToEnd();
        }
    }

    static List<string> Flat(HoconValue value, string path = "") =>
        value.IsObject()
            ? [.. value.GetObject().Items.SelectMany(item => Flat(item.Value, $"{path}/{item.Key}")), $"{path} {{}}"]
        : value.IsString() ? [$"{path} = {value.GetString()}"]
        : [$"{path} = [{string.Join("; ", value.GetArray().SelectMany(item => Flat(item)))}]"];

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
