namespace AkkaRaft.Tests.Settings;

public sealed class HoconVariablesTests : IDisposable
{
    const string Set = "AKKARAFT_TEST_SET";
    const string Unset = "AKKARAFT_TEST_UNSET";

    public HoconVariablesTests() => Environment.SetEnvironmentVariable(Set, "a \"b\" \\n: ${x}");

    const string Value = "a \"b\" \\n: ${x}";

    static string? Text(string hocon) => HoconFile.Parse(hocon).GetString("v.k", "absent");

    [Theory]
    [InlineData($$"""v.k = ${?{{Unset}}}""", "absent")]
    [InlineData($$"""v { k = ${?{{Unset}}}, l = 1 }""", "absent")]
    [InlineData($$"""v { k = ${?{{Set}}}, l = 1 }""", Value)]
    [InlineData($$"""v.k = ${{{Set}}}""", Value)]
    [InlineData($$"""v { k = 1 }, v.k = ${?{{Unset}}}""", "1")]
    [InlineData($$"""v { k = 1 }, v.k = ${?{{Set}}}""", Value)]
    [InlineData($$"""v { k = 1 }, v.k = ${?{{Set}}}, v.k = ${?{{Unset}}}""", Value)]
    [InlineData($$"""v.k = "http://"${?{{Unset}}}":80/" """, "http://:80/")]
    [InlineData($$"""v.k = 1=${{{Set}}}""", null)]
    [InlineData($$"""v.k = "1="${{{Set}}}":80" """, "1=" + Value + ":80")]
    [InlineData($$"""v.k = x ${?{{Unset}}} y""", "x  y")]
    [InlineData("v.k = ${other}, other = 3", "3")]
    [InlineData("v.k = ${other.b.c}, other = ${x}, x.b { c = 3 }", "3")]
    [InlineData("v.k = 1, v.k = ${v.k}2", "12")]
    [InlineData("dir = /var   # all data\nv.k = ${dir}/raft", "/var/raft")]
    [InlineData("a { host = \"h\" }, v.k = ${a.host}\":1\"", "h:1")]
    [InlineData("base { k = 1, l = 2 }, v = ${base} { l = 3 }", "1")]
    [InlineData("base { k = 1, l = 2 }, v = ${base}, v.k = 3", "3")]
    [InlineData($$"""base.k = 1, v = ${base} { k = ${?{{Unset}}} }""", "1")]
    [InlineData($$"""v.k = 1, v = ${?{{Unset}}}""", "1")]
    public void One_value(string hocon, string? expected)
    {
        if (expected is null) Should.Throw<HoconFileException>(() => Text(hocon)).Message.ShouldContain("needs quotes");
        else Text(hocon).ShouldBe(expected);
    }

    [Theory]
    [InlineData($$"""v = [${?{{Unset}}}, ${?{{Unset}}}]""", 0)]
    [InlineData($$"""v = ["1", ${?{{Unset}}}]""", 1)]
    [InlineData($$"""v = [${?{{Unset}}}, "1", ${{{Set}}} ]""", 2)]
    [InlineData("v = [ ]", 0)]
    [InlineData("v = [ # none\n ]", 0)]
    [InlineData("v = ${w} [\"3\"], w = [1, 2]", 3)]
    public void Lists(string hocon, int expected) => HoconFile.Parse(hocon).GetStringList("v").Count.ShouldBe(expected);

    [Theory]
    [InlineData($$"""a = ${{{Unset}}}""", "line 1: ${" + Unset
        + "} is neither a setting of the file nor a variable of the environment")]
    [InlineData("a = ${b}, b = ${a}", "leads back to itself")]
    [InlineData("a { b = ${a} }", "leads back to itself")]
    [InlineData("a { b = ${c} }, c { d = ${a} }", "leads back to itself")]
    [InlineData("a = ${b", "not complete")]
    public void Is_refused_before_anything_hangs(string hocon, string why) =>
        Should.Throw<HoconFileException>(() => HoconFile.Parse(hocon)).Message.ShouldContain(why);

    [Fact]
    public void A_group_is_set_by_variables()
    {
        var config = HoconFile.Parse($$"""
            akka.raft {
              cluster-id = shop
              node-id = 1
              node-id = ${?{{Unset}}}
              members = ["1=127.0.0.1:4051", ${?{{Unset}}}]
              data-dir = /tmp/x
              election-timeout-min = ${?{{Unset}}}
            }
            """);

        var settings = RaftSettings.Create(config.GetConfig("akka.raft"));

        settings.Errors().ShouldBeEmpty();
        settings.NodeId.Value.ShouldBe("1");
        settings.Members.Count.ShouldBe(1);
        settings.ElectionTimeoutMin.ShouldBe(TimeSpan.FromMilliseconds(600));
    }

    public void Dispose() => Environment.SetEnvironmentVariable(Set, null);
}
