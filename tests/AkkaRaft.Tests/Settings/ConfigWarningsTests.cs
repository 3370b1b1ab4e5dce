using Akka.TestKit.Xunit2;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Settings;

public sealed class ConfigWarningsTests() : TestKit(ConfigurationFactory.Empty)
{
    const string Complete = """cluster-id = shop, node-id = "1", members = ["1=127.0.0.1:4051"], data-dir = /tmp/x""";

    static RaftSettings From(string hocon) => RaftSettings.Create(ConfigurationFactory.ParseString(hocon));

    [Theory]
    [InlineData("stop-timeout = 5",
        "akka.raft.stop-timeout = 5: without a unit this is 5ms. Write 5ms, or 5s if seconds are meant.")]
    [InlineData("groups.default.sessions.timeout = 10000",
        "akka.raft.groups.default.sessions.timeout = 10000: without a unit this is 10000ms. Write 10000ms, or 10000s "
        + "if seconds are meant.")]
    [InlineData("trace-file = \"C:\\new\"", "akka.raft.trace-file = C: ew: there is a line break or another control "
        + "character in this path. Within quotes a backslash is written twice, or as /.")]
    [InlineData("groups.ordres { hartbeat-interval = 1s }",
        "akka.raft.groups.ordres.hartbeat-interval = 1s: there is no such setting. hocon/raft.conf lists all of them. "
        + "Is heartbeat-interval meant? " + NearestKey.Remedy)]
    public void A_value_that_is_probably_not_meant_is_warned_of(string hocon, string warning) =>
        From($"{Complete}\n{hocon}").Warnings.ShouldHaveSingleItem().ShouldBe(warning);

    [Theory]
    [InlineData("journal.restart-backoff-min = 0")]
    [InlineData("append-max-entries = 10, election-priority = 7, max-command-size = 1000")]
    [InlineData("stop-timeout = 5s")]
    public void Counts_and_zero_need_no_unit(string hocon) => From($"{Complete}\n{hocon}").Warnings.ShouldBeEmpty();

    [Fact]
    public void A_client_and_its_cluster_are_read_alike()
    {
        RaftClientSettings.Create(ConfigurationFactory.ParseString("client.request-timeout = 5")).Warnings
            .ShouldHaveSingleItem()
            .ShouldStartWith("akka.raft.client.request-timeout = 5:");
        From($"{Complete}\nstop-timeout = 5").WithStopTimeout(TimeSpan.FromSeconds(5)).Warnings.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("election-timout-min = 1s", "akka.raft.election-timout-min = 1s: there is no such setting. "
        + "hocon/raft.conf lists all of them. Is election-timeout-min meant? " + NearestKey.Remedy)]
    [InlineData("groups.default { max-comand-size = 1 }",
        "akka.raft.groups.default.max-comand-size = 1: there is no such setting. hocon/raft.conf lists all of them. Is "
        + "max-command-size meant? " + NearestKey.Remedy)]
    [InlineData("colour = red", "akka.raft.colour = red: there is no such setting. hocon/raft.conf lists all of them. "
        + NearestKey.Remedy)]
    public void A_mistyped_key_is_refused_with_the_one_that_is_meant(string hocon, string error) =>
        From($"{Complete}\n{hocon}").Errors().ShouldHaveSingleItem().ShouldBe(error);

    /// <summary>Reading the text of such a value never ends.</summary>
    [Theory]
    [InlineData("node-id")]
    [InlineData("members")]
    [InlineData("stop-timeout")]
    [InlineData("join")]
    [InlineData("journal")]
    [InlineData("journal.max-restarts")]
    [InlineData("colour")]
    public void A_variable_that_Akka_cannot_read_is_refused(string key)
    {
        var config = ConfigurationFactory.ParseString($$"""akka.raft.{{key}} = ${?NODE_ID}""")
            .WithFallback(ConfigurationFactory.ParseString($"akka.raft {{ {Complete} }}"));

        var errors = RaftSettings.Create(config.GetConfig("akka.raft")).Errors();

        errors.ShouldContain(error => error.StartsWith($"akka.raft.{key} = ${{?NODE_ID}}: ", StringComparison.Ordinal)
            && error.Contains("HoconFile"));
    }

    [Fact]
    public void A_section_that_vanished_is_explained()
    {
        using var marked =
            ActorSystem.Create("marked", ConfigurationFactory.ParseString("\ufeffakka.raft { cluster-id = shop }"));
        using var variable =
            ActorSystem.Create("variable", ConfigurationFactory.ParseString("shop { port = ${?PORT} }"));

        RaftSettings.Create(marked).Errors()
            .ShouldContain(error => error.StartsWith("akka: a byte order mark precedes it", StringComparison.Ordinal));
        RaftSettings.Create(variable).Errors()
            .ShouldContain(error => error.StartsWith("shop.port = ${?PORT}: ", StringComparison.Ordinal));
        RaftClientSettings.Create(variable).Errors()
            .ShouldContain(error => error.StartsWith("shop.port = ${?PORT}: ", StringComparison.Ordinal));
    }

    [Fact]
    public void A_list_may_come_from_one_variable()
    {
        From("""members = "[\"1=127.0.0.1:4051\", \"2=127.0.0.1:4052\"]" """).Members.Count.ShouldBe(2);
        From("members = [ ]").Members.ShouldBeEmpty();
        From("members = \"[oops\"").Errors().ShouldContain(error => error.Contains("it must be a list"));
    }

    [Fact]
    public void A_warning_is_logged_once()
    {
        using var system = ActorSystem.Create("warned", """
            akka.loggers = ["Akka.TestKit.TestEventListener, Akka.TestKit"]
            akka.remote.retry-gate-closed-for = 5
            """);
        using var kit = new TestKit(system);

        kit.EventFilter.Warning(start: "akka.remote.retry-gate-closed-for = 5: without a unit").ExpectOne(() =>
        {
            ConfigWarnings.Tell(system, []);
            ConfigWarnings.Tell(system, []);
        });
    }

    [Fact]
    public void Warnings_are_logged_in_the_category_of_the_Raft_extension()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Akka.Event.Warning));

        ConfigWarnings.Tell(Sys, ["a warning"]);

        ExpectMsg<Akka.Event.Warning>().LogClass.ShouldBe(typeof(Raft));
    }

    [Fact]
    public void Shipped_files_are_not_warned_of()
    {
        foreach (var file in RepositoryRoot.Files("hocon", "*.conf"))
        {
            var config = HoconFile.Read(RepositoryRoot.PathOf(file), warning => Assert.Fail(warning))
                .WithFallback(ConfigurationFactory.Default());
            ConfigWarnings.Of(config).ShouldBeEmpty(file);
            if (!config.HasPath("akka.raft")) continue;
            RaftSettings.Create(config.GetConfig("akka.raft")).Warnings.ShouldBeEmpty(file);
            RaftSettings.Create(config.GetConfig("akka.raft")).Errors()
                .ShouldNotContain(error => error.Contains("no such setting"), file);
            RaftClientSettings.Create(config.GetConfig("akka.raft")).Warnings.ShouldBeEmpty(file);
        }
    }
}
