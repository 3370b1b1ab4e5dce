namespace AkkaRaft.Tests.Settings;

public sealed class RaftSettingsTests
{
    const string Complete = """
        cluster-id = orders
        node-id = 2
        members = ["1=10.0.0.1:4051", "2=10.0.0.2:4051", "3=10.0.0.3:4051"]
        data-dir = "/var/lib/orders"
        """;

    [Fact]
    public void A_value_where_the_block_should_be_is_refused_with_a_sentence()
    {
        using var system =
            ActorSystem.Create("orders", ConfigurationFactory.ParseString("akka.stdout-loglevel = OFF\nakka.raft = 5"));

        Should.Throw<RaftSettingsException>(() => RaftSettings.Create(system)).Errors.ShouldHaveSingleItem()
            .ShouldStartWith("akka.raft = 5: it must be a block");
        Should.Throw<RaftSettingsException>(() => RaftClientSettings.Create(system)).Errors.ShouldHaveSingleItem()
            .ShouldStartWith("akka.raft = 5: ");
    }

    [Fact]
    public void Defaults_are_the_documented_ones()
    {
        var settings = From(Complete);

        settings.Errors().ShouldBeEmpty();
        settings.GroupId.ShouldBe(GroupId.Parse("default"));
        settings.HeartbeatInterval.ShouldBe(TimeSpan.FromMilliseconds(100));
        settings.ElectionTimeoutMin.ShouldBe(TimeSpan.FromMilliseconds(600));
        settings.ElectionTimeoutMax.ShouldBe(TimeSpan.FromMilliseconds(1200));
        settings.TickInterval.ShouldBe(TimeSpan.FromMilliseconds(25));
        settings.MaxCommandSize.ShouldBe(64 * 1024);
        settings.AppendMaxEntries.ShouldBe(1000);
        settings.AppendMaxBytes.ShouldBe(72 * 1024);
        settings.MaxInflightAppends.ShouldBe(64);
        settings.MaxInflightAppendBytes.ShouldBe(2 * 1024 * 1024);
        settings.MaxPendingProposals.ShouldBe(20_000);
        settings.MaxPendingProposalBytes.ShouldBe(32 * 1024 * 1024);
        settings.MaxPendingReads.ShouldBe(20_000);
        settings.LeaseReads.ShouldBeFalse();
        settings.ClockDriftBound.ShouldBe(0.1);
        settings.ApplyMaxEntries.ShouldBe(4096);
        settings.MaxDeferredMessages.ShouldBe(256);
        settings.MaxFormat.ShouldBe(8);
        settings.ScrubInterval.ShouldBe(TimeSpan.FromHours(1));
        settings.MaxBufferedRequests.ShouldBe(20_000);
        settings.MaxInflightAnswerBytes.ShouldBe(64 * 1024 * 1024);
        settings.PeerUnreachableWarningAfter.ShouldBe(TimeSpan.FromSeconds(10));
        settings.GreetingInterval.ShouldBe(TimeSpan.FromSeconds(1));
        settings.StopTimeout.ShouldBe(TimeSpan.FromSeconds(3));
        settings.PayloadTypeNames.ShouldBeEmpty();
        settings.TraceFile.ShouldBe("");
        settings.SessionTimeout.ShouldBe(TimeSpan.FromMinutes(10));
        settings.MaxSessions.ShouldBe(10_000);
        settings.MaxSessionResults.ShouldBe(4096);
        settings.MaxSessionResultBytes.ShouldBe(4 << 20);
        settings.JournalPluginId.ShouldBe("");
        settings.AllowInMemoryJournal.ShouldBeFalse();
        settings.JournalMaxEventBytes.ShouldBe(1024 * 1024);
        settings.JournalRestartBackoffMin.ShouldBe(TimeSpan.FromMilliseconds(200));
        settings.JournalRestartBackoffMax.ShouldBe(TimeSpan.FromSeconds(5));
        settings.JournalMaxRestarts.ShouldBe(int.MaxValue, "unlimited");
        settings.JournalHealthyAfter.ShouldBe(TimeSpan.FromSeconds(60));
    }

    /// <summary>So the core's tests hold for the node that users run.</summary>
    [Fact]
    public void Defaults_equal_those_of_the_core() =>
        From(Complete).ToCoreOptions()
            .ShouldBe(new CoreOptions { MaxFormat = Formats.Newest }, "a core by itself switches to nothing");

    [Fact]
    public void Values_of_HOCON_arrive_typed_and_with_their_units()
    {
        var settings = From("""
            cluster-id = orders, group = eu, node-id = b
            members = ["a=hostA:4051", "b=hostB:4052"]
            data-dir = "/data"
            heartbeat-interval = 1s, election-timeout-min = 5s, election-timeout-max = 1m, rest-after = 30
            max-command-size = 10kB, append-max-entries = 7, max-inflight-append-bytes = 4MiB
            payload-types = ["System.String", "AkkaRaft.NodeId, AkkaRaft"]
            trace-file = "/var/log/b.trace"
            journal.plugin-id = "akka.persistence.journal.sql"
            journal.max-restarts = 0, snapshot.bytes = 2097152
            """);

        settings.Errors().ShouldBeEmpty();
        settings.ClusterId.ShouldBe(ClusterId.Parse("orders"));
        settings.GroupId.ShouldBe(GroupId.Parse("eu"));
        settings.NodeId.ShouldBe(NodeId.Parse("b"));
        settings.Members.ShouldBe([new RaftMember(NodeId.Parse("a"), "hostA:4051"),
            new RaftMember(NodeId.Parse("b"), "hostB:4052")]);
        settings.Self.ShouldBe(settings.Members[1]);
        settings.HeartbeatInterval.ShouldBe(TimeSpan.FromSeconds(1));
        settings.ElectionTimeoutMax.ShouldBe(TimeSpan.FromMinutes(1));
        settings.RestAfter.ShouldBe(TimeSpan.FromMilliseconds(30));
        settings.MaxCommandSize.ShouldBe(10_000);
        settings.AppendMaxEntries.ShouldBe(7);
        settings.PayloadTypeNames.ShouldBe(["System.String", "AkkaRaft.NodeId, AkkaRaft"]);
        settings.TraceFile.ShouldBe("/var/log/b.trace");
        settings.JournalPluginId.ShouldBe("akka.persistence.journal.sql");
        settings.JournalMaxRestarts.ShouldBe(0);
        settings.SnapshotBytes.ShouldBe(2 * 1024 * 1024);
        settings.ToFirstConfiguration().Voters.Select(voter => voter.Address).ShouldBe(["hostA:4051", "hostB:4052"]);
    }

    [Fact]
    public void A_missing_block_is_refused_as_Akka_refuses_it()
    {
        Should.Throw<ConfigurationException>(() => RaftSettings.Create((Config)null!))
            .Message.ShouldContain("akka.raft");
        Should.Throw<ConfigurationException>(() => RaftSettings.Create(Config.Empty))
            .Message.ShouldContain("akka.raft");
    }

    [Fact]
    public void All_missing_required_settings_are_reported_together()
    {
        var refusal = Should.Throw<RaftSettingsException>(From("heartbeat-interval = 100ms").Validate);

        Keys(refusal.Errors)
            .ShouldBe(["akka.raft.cluster-id", "akka.raft.node-id", "akka.raft.members", "akka.raft.data-dir"]);
        refusal.Errors.ShouldAllBe(error => error.Contains("required"));
        foreach (var error in refusal.Errors) refusal.Message.ShouldContain(error);
    }

    [Fact]
    public void All_errors_are_reported_together_each_with_key_and_value()
    {
        var settings = From(Complete + """

            heartbeat-interval = soon
            sessions.timeout = 5ms
            election-timeout-min = 700ms
            election-timeout-max = 800ms
            max-command-size = 64kilos
            outbox.max-bytes = -3
            append-max-entries = 1.5
            max-pending-reads = 0
            payload-types = ["No.Such, Type"]
            rebalance = perhaps
            journal { max-restarts = -1, restart-backoff-min = 9s }
            """);

        var errors = settings.Errors();

        ShouldReport(errors, "akka.raft.heartbeat-interval", "soon");
        ShouldReport(errors, "akka.raft.sessions.timeout", "5ms", "1s");
        ShouldReport(errors, "akka.raft.election-timeout-max", "800ms", "akka.raft.election-timeout-min", "700ms");
        ShouldReport(errors, "akka.raft.max-command-size", "64kilos");
        ShouldReport(errors, "akka.raft.outbox.max-bytes", "-3B");
        ShouldReport(errors, "akka.raft.append-max-entries", "1.5");
        ShouldReport(errors, "akka.raft.max-pending-reads", "0");
        ShouldReport(errors, "akka.raft.payload-types", "No.Such, Type");
        ShouldReport(errors, "akka.raft.rebalance", "perhaps");
        ShouldReport(errors, "akka.raft.journal.max-restarts", "-1");
        ShouldReport(errors, "akka.raft.journal.restart-backoff-max", "5s", "akka.raft.journal.restart-backoff-min",
            "9s");
        errors.Count.ShouldBe(11);
    }

    [Theory]
    [InlineData("election-timeout-min = 399ms", "akka.raft.election-timeout-min = 399ms",
        "akka.raft.heartbeat-interval = 100ms")]
    [InlineData("election-timeout-max = 899ms", "akka.raft.election-timeout-max = 899ms",
        "akka.raft.election-timeout-min = 600ms")]
    [InlineData("max-inflight-append-bytes = 64KiB", "akka.raft.max-inflight-append-bytes = 64KiB",
        "akka.raft.max-command-size = 64KiB")]
    [InlineData("max-pending-proposal-bytes = 32KiB", "akka.raft.max-pending-proposal-bytes = 32KiB",
        "akka.raft.max-command-size = 64KiB")]
    [InlineData("max-pending-proposal-bytes = 64KiB", "akka.raft.max-pending-proposal-bytes = 64KiB",
        "akka.raft.max-command-size = 64KiB")]
    [InlineData("sessions.timeout = 999ms", "akka.raft.sessions.timeout = 999ms", "1s")]
    [InlineData("sessions.max-sessions = 0", "akka.raft.sessions.max-sessions = 0", "at least 1")]
    [InlineData("sessions.max-results = 0", "akka.raft.sessions.max-results = 0", "at least 1")]
    [InlineData("sessions.max-result-bytes = 0", "akka.raft.sessions.max-result-bytes", "at least 1")]
    [InlineData("data-dir = \"\"", "akka.raft.data-dir = \"\"", "akka.raft.journal.plugin-id = \"\"")]
    [InlineData("node-id = 4", "akka.raft.members = [", "akka.raft.node-id = \"4\"")]
    [InlineData("journal.plugin-id = akka.persistence.journal.inmem", "akka.raft.journal.plugin-id",
        "UseInMemoryRaft")]
    public void A_rule_between_two_settings_names_both_keys_and_both_values(string hocon, string one, string other)
    {
        var error = From($"{Complete}\n{hocon}").Errors().ShouldHaveSingleItem();

        error.ShouldStartWith(one);
        error.ShouldContain(other);
    }

    [Theory]
    [InlineData("election-priority = 101", "it must be from 0 to 100.")]
    [InlineData("max-format = 9", "it must be at most 8, the newest that this release knows.")]
    [InlineData("max-format = 6", "it must be at least 7. Finish the upgrade to release 0.6 first, or stop all nodes "
        + "of the older release. Then remove the setting, or set it to 7 to keep a rollback to 0.6 possible "
        + "(docs/upgrades.md).")]
    [InlineData("heartbeat-interval = 19ms",
        "it must be at least 20ms, because Akka's scheduler cannot keep a shorter one.")]
    [InlineData("max-payload-size = 17MiB", "it must be from 0 to 16MiB.")]
    [InlineData("snapshot.trailing-bytes = -1B", "it must be at least 0.")]
    [InlineData("stop-timeout = 86401s", "it must be more than 0 and at most 86400s.")]
    [InlineData("feed.max-age = 0ms", "it must be more than 0.")]
    public void A_value_outside_its_declared_bounds_is_refused(string hocon, string bounds) =>
        From($"{Complete}\n{hocon}").Errors().ShouldHaveSingleItem().ShouldBe($"akka.raft.{hocon}: {bounds}");

    [Theory]
    [InlineData("election-timeout-min = 400ms")]
    [InlineData("election-timeout-max = 900ms")]
    [InlineData("heartbeat-interval = 20ms")]
    [InlineData("max-format = 7")]
    [InlineData("max-inflight-append-bytes = 68KiB")]
    [InlineData("data-dir = \"\", journal.plugin-id = my.journal")]
    public void A_value_at_the_bound_is_admitted(string hocon) => From($"{Complete}\n{hocon}").Errors().ShouldBeEmpty();

    [Theory]
    [InlineData("""["2=a:1", "2=b:1"]""", "node \"2\" is named twice")]
    [InlineData("""["2=a:1", "3=a:1"]""", "address \"a:1\" is named twice")]
    [InlineData("""["2=a:1", "3"]""", "\"3\" is not a member")]
    [InlineData("""["2=a:1", "3=b"]""", "\"b\" is not an address")]
    [InlineData("""["2=a:1", "3=b:0"]""", "\"b:0\" is not an address")]
    [InlineData("""["2=a:1", "3=b:65536"]""", "\"b:65536\" is not an address")]
    [InlineData("""["2=a:1", "3=b:04051"]""", "\"b:04051\" is not an address")]
    [InlineData("""["2=a:1", "3=akka.tcp://x@b:1"]""", "is not an address")]
    [InlineData("""["2=a:1", "3=münchen:1"]""", "\"münchen:1\" is not an address")]
    [InlineData("""["2=a:1", "3=b?c:1"]""", "\"b?c:1\" is not an address")]
    [InlineData("""["2=a:1", "x y=b:1"]""", "\"x y\" is not a node id")]
    [InlineData("[\"2\u200b=a:1\"]", "This one has U+200B.")]
    [InlineData("\"2=a:1\"", "it must be a list")]
    public void An_invalid_first_configuration_is_refused(string members, string expected)
    {
        var error = From($"{Complete}\nmembers = {members}").Errors().ShouldHaveSingleItem();

        error.ShouldStartWith("akka.raft.members = ");
        error.ShouldContain(expected);
    }

    [Theory]
    [InlineData("lease-reads = on", "lease-reads = On")]
    [InlineData("lease-reads = on", "lease-reads = True")]
    [InlineData("lease-reads = on", "lease-reads = yes")]
    [InlineData("lease-reads = off", "lease-reads = NO")]
    [InlineData("stop-timeout = 7s", "stop-timeout = 7S")]
    [InlineData("stop-timeout = 7s", "stop-timeout = 7 Seconds")]
    [InlineData("max-payload-size = 2MiB", "max-payload-size = 2 mib")]
    [InlineData("max-payload-size = 2MB", "max-payload-size = 2mb")]
    [InlineData("max-payload-size = 900kB", "max-payload-size = 900KB")]
    [InlineData("journal.max-restarts = unlimited", "journal.max-restarts = Unlimited")]
    [InlineData("max-pending-reads = 7", "max-pending-reads = \" 7 \"")]
    [InlineData("members = [\"2=a:1\"]", "members = [\" 2 = a:1 \"]")]
    public void An_unambiguous_spelling_gives_the_settings_of_the_clean_one(string clean, string typed)
    {
        var (expected, read) = (From($"{Complete}\n{clean}"), From($"{Complete}\n{typed}"));

        read.Errors().ShouldBeEmpty();
        (read.LeaseReads, read.StopTimeout, read.MaxPayloadSize, read.JournalMaxRestarts, read.MaxPendingReads)
            .ShouldBe((expected.LeaseReads, expected.StopTimeout, expected.MaxPayloadSize,
                expected.JournalMaxRestarts, expected.MaxPendingReads));
        read.Members.ShouldBe(expected.Members);
    }

    [Fact]
    public void A_capital_M_is_no_unit_of_time_because_it_may_mean_months() =>
        From($"{Complete}\nfeed.max-age = 6M").Errors().ShouldHaveSingleItem().ShouldContain("it must be a time");

    /// <summary>Older, larger groups still open their data.</summary>
    [Fact]
    public void A_first_configuration_has_at_most_64_members()
    {
        static string Members(int count) =>
            $"members = [{string.Join(", ", Enumerable.Range(1, count).Select(i => $"\"{i}=10.0.0.{i}:4051\""))}]";
        From($"{Complete}\n{Members(64)}").Errors().ShouldBeEmpty();
        From($"{Complete}\n{Members(65)}").Errors().ShouldHaveSingleItem()
            .ShouldStartWith("akka.raft.members = [65 members]: a group has at most 64 members.");

        var used = Directory.CreateTempSubdirectory("akkaraft-founded-");
        try
        {
            MovedFile.Store(GroupFolder.JournalFileIn(used.CreateSubdirectory("default").FullName));
            From($"{Complete}\n{Members(65)}").WithDataDir(used.FullName).Errors().ShouldBeEmpty();
        }
        finally
        {
            used.Delete(recursive: true);
        }
    }

    /// <summary>Thesis 4.4.</summary>
    [Fact]
    public void A_joining_node_needs_no_members_and_an_initial_member_lists_some()
    {
        From($"{Complete}\nmembers = [], join = on").Errors().ShouldBeEmpty();
        From($"{Complete}\nmembers = [], join = on").Join.ShouldBeTrue();
        From($"{Complete}\njoin = on").Errors().ShouldBeEmpty();
        From($"{Complete}\nmembers = []").Errors().ShouldHaveSingleItem().ShouldContain("or join = on");
    }

    [Theory]
    [InlineData("cluster-id = \"a b\"", "akka.raft.cluster-id", "a b")]
    [InlineData("group = \"a/b\"", "akka.raft.group", "a/b")]
    [InlineData("node-id = \"ä\"", "akka.raft.node-id", "ä")]
    public void A_name_with_other_characters_is_refused(string hocon, string key, string value) =>
        ShouldReport(From($"{Complete}\n{hocon}").Errors(), key, value);

    [Theory]
    [InlineData("/var/log/traces/")]
    [InlineData("/var/log/a\\tb")]
    public void A_trace_file_with_an_invalid_path_is_refused(string path) =>
        ShouldReport(From($"{Complete}\ntrace-file = \"{path}\"").Errors(), "akka.raft.trace-file",
            "the path of a file");

    [Fact]
    public void Each_group_has_a_trace_file_of_its_own()
    {
        var settings = From($$"""
            {{Complete}}
            group = stock, trace-file = "/traces/all"
            groups.stock.trace-file = "/traces/stock"
            """);

        settings.TraceFile.ShouldBe("/traces/stock");
    }

    [Theory]
    [InlineData("heartbeat-intervall = 1s", "akka.raft.heartbeat-intervall")]
    [InlineData("journal.max-restart = 1", "akka.raft.journal.max-restart")]
    [InlineData("client.request-timout = 1s", "akka.raft.client.request-timout")]
    [InlineData("groups.default.tick = 1s", "akka.raft.groups.default.tick")]
    public void A_mistyped_key_is_refused_instead_of_leaving_the_default(string hocon, string key) =>
        From($"{Complete}\n{hocon}").Errors().ShouldHaveSingleItem().ShouldStartWith(key + " = ");

    [Fact]
    public void A_group_with_dots_in_its_name_has_a_block_of_its_own()
    {
        var settings = From($$"""
            {{Complete}}
            group = "eu.orders"
            groups { "eu.orders" { max-command-size = 16KiB } }
            """);

        settings.Errors().ShouldBeEmpty();
        settings.MaxCommandSize.ShouldBe(16 * 1024);
    }

    [Fact]
    public void The_whole_reference_with_what_is_required_is_valid()
    {
        var complete = ConfigurationFactory.ParseString(Complete)
            .WithFallback(RaftSettings.ReferenceConfig.GetConfig("akka.raft"));

        RaftSettings.Create(complete).Errors().ShouldBeEmpty();
    }

    static RaftSettings From(string hocon) => RaftSettings.Create(ConfigurationFactory.ParseString(hocon));

    static IEnumerable<string> Keys(IEnumerable<string> errors) => errors.Select(error => error[..error.IndexOf(' ')]);

    static void ShouldReport(IReadOnlyList<string> errors, string key, params string[] parts)
    {
        var error = errors.Where(e => e.StartsWith(key + " = ", StringComparison.Ordinal)).ShouldHaveSingleItem();
        foreach (var part in parts) error.ShouldContain(part);
    }
}
