namespace AkkaRaft.Cluster.Tests.Settings;

public sealed class RaftClusterSettingsTests
{
    [Fact]
    public void An_empty_configuration_is_valid()
    {
        var settings = Read("");

        settings.Errors().ShouldBeEmpty();
        settings.Autopilot.ShouldBeFalse("it is off unless somebody wants it");
        (settings.Role, settings.NodeRolePrefix, settings.LearnerRole).ShouldBe(("raft", "raft-node-", "raft-learner"));
        settings.RemoveDead.ShouldBeTrue();
        (settings.MinVoters, settings.MaxVoters, settings.MaxLag).ShouldBe((3, 5, 1000));
        (settings.Interval, settings.StableAfter, settings.RemoveDeadAfter)
            .ShouldBe((TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(10)));
    }

    [Fact]
    public void Configured_values_apply_and_the_rest_have_their_defaults()
    {
        var settings = Read(
            "akka.raft.cluster { role = orders, autopilot { enabled = on, remove-dead-after = 1m, max-voters = 7 } }");

        settings.Errors().ShouldBeEmpty();
        (settings.Role, settings.Autopilot, settings.RemoveDeadAfter, settings.MaxVoters, settings.MinVoters)
            .ShouldBe(("orders", true, TimeSpan.FromMinutes(1), 7, 3));
    }

    [Fact]
    public void All_errors_are_reported_at_once()
    {
        var errors = Should.Throw<RaftSettingsException>(() => Read("""
            akka.raft.cluster { role = "", node-role-prefix = "", node-rolle = x, autopilot { enabled = perhaps, interval = 1ms, stable-after = soon, max-lag = 0, min-voters = 0, max-voters = 4, remove-dead-after = 2d } }
            """).Validate()).Errors;

        errors.Count.ShouldBe(10);
        foreach (var key in new[] { "role", "node-role-prefix", "node-rolle", "autopilot.enabled", "autopilot.interval",
            "autopilot.stable-after", "autopilot.max-lag", "autopilot.min-voters", "autopilot.max-voters",
            "autopilot.remove-dead-after" })
            errors.ShouldContain(error => error.StartsWith($"akka.raft.cluster.{key} = "), key);
        errors.ShouldContain(error => error.Contains("hocon/cluster.conf lists all of them"));
        errors.ShouldContain(error => error.Contains("survives no more failures than the odd one below it"));
    }

    [Theory]
    [InlineData("akka.raft.cluster.role = raft-node-3", "akka.raft.cluster.role")]
    [InlineData("akka.raft.cluster.learner-role = raft-node-learner", "akka.raft.cluster.learner-role")]
    [InlineData("akka.raft.cluster.autopilot { min-voters = 5, max-voters = 3 }",
        "akka.raft.cluster.autopilot.max-voters")]
    public void Settings_that_contradict_each_other_are_refused(string hocon, string key) => Read(hocon).Errors()
        .ShouldHaveSingleItem().ShouldStartWith($"{key} = ");

    [Fact]
    public void A_value_where_the_block_should_be_is_refused() =>
        Should.Throw<RaftSettingsException>(() => Read("akka.raft.cluster = on")).Errors.ShouldHaveSingleItem()
            .ShouldContain("it must be a block");

    [Fact]
    public void A_value_set_in_code_is_validated() =>
        (Read("") with { MaxLag = 0 }).Errors().ShouldHaveSingleItem()
            .ShouldStartWith("akka.raft.cluster.autopilot.max-lag = 0");

    [Fact]
    public void Silence_that_is_usual_in_Raft_does_not_make_a_node_dead()
    {
        var group = RaftSettings.Create(
            ConfigurationFactory.ParseString("election-timeout-min = 2s, election-timeout-max = 4s"));
        var settings = Read("akka.raft.cluster.autopilot { enabled = on, remove-dead-after = 4s }");

        settings.ErrorsWith(group).ShouldHaveSingleItem()
            .ShouldContain("it must be longer than akka.raft.election-timeout-max = 4s");
        (settings with { Autopilot = false }).ErrorsWith(group).ShouldBeEmpty();
        (settings with { RemoveDead = false }).ErrorsWith(group).ShouldBeEmpty();
        (settings with { RemoveDeadAfter = TimeSpan.FromSeconds(5) }).ErrorsWith(group).ShouldBeEmpty();
    }

    [Fact]
    public void A_node_does_not_reject_the_block_as_an_unknown_key() =>
        RaftSettings.Create(ConfigurationFactory.ParseString("cluster { autopilot.enabled = on }")).Errors()
            .ShouldNotContain(error => error.Contains("no such setting"));

    static RaftClusterSettings Read(string hocon) =>
        RaftClusterSettings.Create(hocon.Length == 0 ? Config.Empty : ConfigurationFactory.ParseString(hocon));
}
