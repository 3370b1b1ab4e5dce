using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Transport.Roles;

/// <summary>What the callers and the operators of a cluster with roles see.</summary>
[Trait("Category", "Integration")]
public sealed class RoleClusterTests
{
    const string Newtonsoft = """
        akka.actor.serialization-bindings { "AkkaRaft.Tests.Transport.Roles.FileAway, AkkaRaft.Tests" = json }
        """;

    static readonly NodeId First = new("1");
    static readonly WhoLeadsRequest Question = new(new ClusterId("other"), new GroupId("spy"));
    static readonly FileAway Small = new("small", [1]);

    [Fact, Slow]
    public async Task What_each_role_may_do_works_through_a_failover()
    {
        await using var cluster = new RoleCluster(3);
        await cluster.StartAll();
        var writer = cluster.Visit("client:default", "shop").Client;
        var reader = cluster.Visit("client:default:read-only", "reports").Client;
        var ann = cluster.Visit("operator", "ann").Client;
        await using var feed = reader.Changes<string>("names").GetAsyncEnumerator();

        await UseEverything("before");
        var leader = int.Parse((await ann.FindLeader()).Node.Value, CultureInfo.InvariantCulture);
        await cluster.Nodes.Stop(leader);
        await UseEverything("after");

        await ann.RemoveMember(new NodeId($"{leader}"));
        Enumerable.Range(1, 3).SelectMany(node => cluster.LogOf(node).All)
            .ShouldNotContain(line => line.Contains("denied") || line.Contains("was refused:")
                || line.Contains("akka.akka"));

        // Requests and answers are sent in pieces, and so many answers that the node probes the client.
        async Task UseEverything(string name)
        {
            var content = RandomNumberGenerator.GetBytes(300_000);
            (await writer.Propose(new FileAway(name, content))).ShouldBe(content.Length);
            (await reader.Query(new Fetch(name, content))).ShouldBe(content);
            await writer.Propose(new FileAway("medium", content[..20_000]));
            var answers = await Task.WhenAll(
                Enumerable.Range(0, 300).Select(_ => reader.Query(new Fetch("medium", []))));
            answers.ShouldAllBe(answer => answer.Length == 20_000);
            foreach (var expected in (string[])[name, "medium"])
                (await feed.MoveNextAsync() ? feed.Current.Value : null).ShouldBe(expected);
            (await reader.GetConfiguration()).Members.Count.ShouldBe(3);
            (await ann.ListTimers().ToListAsync()).ShouldBeEmpty();
            await ann.Backup(cluster.Nodes.FileNamed($"{name}.backup"));
        }
    }

    [Fact]
    public async Task A_denied_call_fails_with_its_role_and_the_needed_one()
    {
        await using var cluster = new RoleCluster(1);
        await cluster.StartAll();
        var reader = cluster.Visit("client:default:read-only", "reports").Client;
        var stranger = cluster.Visit("client:other", "stranger").Client;
        var before = Denials("client", "enforce");

        const string OfReader = "\"CN=reports\" (role client:default:read-only)";
        await AreDenied(OfReader, "client:default.", reader.Propose(Small), reader.Propose(Small));
        await AreDenied(OfReader, "operator", reader.TransferLeadership(), reader.Verify(),
            reader.AddMember(RaftMember.Parse("2=127.0.0.1:1")), reader.Backup(Stream.Null),
            reader.DropTimers(RaftSelection.Held), reader.ListOutbox().ToListAsync().AsTask());
        await AreDenied("\"CN=stranger\" (role client:other)", "client:default:read-only", stranger.GetStatus(First),
            stranger.Query(new Fetch("a", [])), stranger.Query(new Fetch("b", [])), stranger.Diagnose(),
            stranger.Changes<string>("names").FirstAsync().AsTask());

        (await reader.Query(new Fetch(Small.Name, []))).ShouldBeEmpty();
        Denials("client", "enforce").ShouldBeGreaterThan(before + 8);
        await cluster.LogOf(1).Has("Access is denied to the certificate", OfReader, "a command in group \"default\"");
        cluster.LogOf(1).All.ShouldNotContain(line => line.Contains("Operator action"));

        static async Task AreDenied(string who, string needed, params Task[] calls)
        {
            foreach (var call in calls)
            {
                var denied = await Should.ThrowAsync<AccessDeniedException>(call);
                denied.Message.ShouldContain(who);
                denied.Message.ShouldContain($"needs the role {needed}");
            }
        }
    }

    [Theory, InlineData("operator"), InlineData("node")]
    public async Task An_operator_action_is_logged_once_with_the_certificate(string role)
    {
        await using var cluster = new RoleCluster(1);
        await cluster.StartAll();
        var ann = cluster.Visit(role, "ann").Client;

        await ann.Backup(new MemoryStream());
        await ann.DropTimers(RaftSelection.Named("night\nly"));

        var who = $"Operator action: the certificate \"CN=ann\" (role {role}) at akka.tls.tcp://tls@127.0.0.1:";
        await cluster.LogOf(1).Has(who, "requests to drop timers: night?ly in group \"default\"", "key-sha256:");
        cluster.LogOf(1).All.Count(line => line.Contains(who) && line.Contains("requests a backup")).ShouldBe(1);
    }

    [Fact]
    public async Task Only_an_operator_edits_a_row_and_the_log_names_the_row()
    {
        await using var cluster = new RoleCluster(1);
        await cluster.StartAll();
        var (shop, ann) = (cluster.Visit("client:default", "shop").Client, cluster.Visit("operator", "ann").Client);
        var edit = new AkkaRaft.Serialization.Proto.RowEdit { Table = "files", Key = "a", Json = "\"AQI=\"" };
        var preview = await ann.Inspector.Preview(edit);

        await Should.ThrowAsync<AccessDeniedException>(shop.Inspector.Preview(edit));
        (await Should.ThrowAsync<AccessDeniedException>(shop.Inspector.Edit(edit, preview)))
            .Message.ShouldContain("an edit of a row in group \"default\" needs the role operator");
        // An edit must not pass as a command either, here inside the envelope of an idempotency key.
        var wrapped = new AkkaRaft.Model.IdempotentPayload(1, AkkaRaft.Serialization.RowEditFormat.Write(edit));
        await Should.ThrowAsync<CommandRejectedException>(shop.Channel.Submit(
            new AkkaRaft.Client.CommandOrQuery(true, new(wrapped.ToPayload()), shop.Channel.LimitOf(null)), default));
        (await shop.Query(new Fetch("a", []))).ShouldBeEmpty();
        await ann.Inspector.Edit(edit, preview);

        (await shop.Query(new Fetch("a", []))).ShouldBe([1, 2]);
        await cluster.LogOf(1).Has("Operator action", "CN=ann", "requests to put the row a of the table \"files\"");
    }

    [Fact]
    public async Task Audit_allows_everything_and_says_what_enforce_would_not()
    {
        await using var cluster = new RoleCluster(1, "audit", Newtonsoft);
        await cluster.StartAll();
        var reader = cluster.Visit(
            cluster.Tls.Authority.Issue("a", roles: ["client:default:read-only"]), "audit", Newtonsoft);
        var released = cluster.Visit(cluster.Tls.Authority.Issue("b", roles: []), "audit", Newtonsoft);

        (await reader.Client.Propose(Small)).ShouldBe(1);
        (await released.Client.Propose(Small)).ShouldBe(1);

        var (log, hostless) = (cluster.LogOf(1), cluster.Visit("client:default"));
        await hostless.KnocksUntil(log, "was refused", "names elsewhere.invalid, and not 127.0.0.1");
        string[] warnings = ["access would be denied to the certificate \"CN=a\"", "which builds any type",
            "a connection would be refused: the certificate \"CN=b\" has no valid role"];
        warnings.Count(warning => log.All.Any(line => line.Contains(warning))).ShouldBe(3);
    }

    [Theory]
    [InlineData("127.0.0.1", "", "has no valid role. Issue one with akkaraft certs issue")]
    [InlineData("127.0.0.1", "client:default node", "has no valid role. It has 2 roles")]
    [InlineData("127.0.0.1", "admin", "has no valid role. \"admin\" is not a role")]
    [InlineData("elsewhere.invalid", "node", "names elsewhere.invalid, and not 127.0.0.1")]
    public async Task A_certificate_without_one_role_or_of_a_node_elsewhere_is_refused(
        string host, string roles, string why)
    {
        await using var cluster = new RoleCluster(1);
        await cluster.StartAll();
        var wrong = cluster.Tls.Authority.Issue("wrong", host,
            roles: roles.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        var visitor = cluster.Visit(wrong, "audit", "akka.raft.tls.check-client-host = off");

        await visitor.KnocksUntil(visitor.Log, "refuses this one", why);
        cluster.Tls.Refusal(cluster.Tls.Hocon(wrong, more: "roles = enforce")).Message.ShouldContain(why);
    }

    [Fact]
    public async Task A_list_of_subjects_replaces_the_roles_in_certificates()
    {
        const string Subjects = """akka.raft.tls.subject-roles = ["node=CN=node", "client:default:read-only=CN = a"]""";
        await using var cluster = new RoleCluster(1, more: Subjects);
        await cluster.StartAll();
        var listed = cluster.Visit(cluster.Tls.Authority.Issue("a"), more: Subjects).Client;
        var unlisted = cluster.Visit("node", "b");

        (await listed.Query(new Fetch("a", []))).ShouldBeEmpty();
        await Should.ThrowAsync<AccessDeniedException>(listed.Propose(Small));
        await unlisted.KnocksUntil(unlisted.Log, "refuses this one", "is not in akka.raft.tls.subject-roles");
    }

    [Theory, InlineData("CN=a, O=b", true), InlineData("O = b, CN = a", true), InlineData("CN=a", false)]
    public async Task A_subject_is_matched_in_the_order_of_OpenSSL_or_of_dotnet(string subject, bool matches)
    {
        await using var tls = new TlsSystems();
        using var certificate =
            X509CertificateLoader.LoadCertificateFromFile(tls.Authority.Issue("a, O=b").Certificate);

        SubjectRole.Parse($"node={subject}").Names(certificate).ShouldBe(matches);
    }

    [Fact]
    public async Task A_node_that_dials_a_client_applies_its_role()
    {
        await using var cluster = new RoleCluster(1, more: "akka.remote.use-passive-connections = off");
        await cluster.StartAll();
        var visitor = cluster.Visit("client:spy");
        var (node, client) = (cluster.SystemOf(1), visitor.System);
        var (spy, inbox) = (await Recorder.Start(node, "spy"), await Recorder.Start(client));
        inbox.Send(client, spy.Path, Question);
        await spy.Next();

        spy.LastSender.Tell("secret", spy.Actor);
        spy.LastSender.Tell(new LeaderReply(First, LeaderHint.Nobody()), spy.Actor);

        (await inbox.Next()).ShouldBeOfType<LeaderReply>();
        await Should.ThrowAsync<AccessDeniedException>(visitor.Client.Propose(Small));
    }

    [Theory, InlineData("node"), InlineData("operator")]
    public async Task A_client_cannot_have_its_replies_delivered_to_another_system(string victimsRole)
    {
        await using var cluster = new RoleCluster(1);
        await cluster.StartAll();
        var victim = cluster.Visit(victimsRole, "victim").System;
        var forger = cluster.Visit(cluster.Issue("forger", "client:spy"),
            more: $"akka.remote.dot-netty.tcp.public-port = {victim.Provider.DefaultAddress.Port}").System;
        var (spy, inbox) = (await Recorder.Start(cluster.SystemOf(1), "spy"), await Recorder.Start(victim));
        (await Recorder.Start(forger)).Send(forger, spy.Path, Question);
        await spy.Next();

        await forger.Terminate();

        await Eventually.Holds("a refusal of the victim", () =>
        {
            spy.LastSender.Tell(new LeaderReply(First, LeaderHint.Nobody()), spy.Actor);
            return cluster.LogOf(1).All.Any(line => line.Contains("CN=victim") && line.Contains("that is expected"));
        }, RoleCluster.Patience);
        inbox.IsEmpty.ShouldBeTrue();
    }

    [Fact, Slow]
    public async Task A_client_in_the_place_of_a_stopped_member_is_not_taken_for_it()
    {
        await using var cluster = new RoleCluster(3);
        await cluster.StartAll();
        await cluster.Nodes.Stop(1);

        var impostor = cluster.Visit(cluster.Tls.Authority.Issue("impostor", roles: ["operator"]), "audit",
            $"akka.remote.dot-netty.tcp.port = {cluster.Nodes.AddressOf(1).Split(':')[1]}", name: "tally");
        var place = await Recorder.Start(impostor.System, "default");
        place.Send(impostor.System, $"{cluster.SystemOf(2).Provider.DefaultAddress}/system/raft-default/node",
            Question);
        await place.Next();

        var honest = cluster.Visit("client:default");
        await honest.KnocksUntil(honest.Log, "\"CN=impostor\" (role operator)", "clients connect only to nodes");
        (await honest.Client.Propose(Small)).ShouldBe(1);
        await impostor.Log.Has("refuses this one", "is not that of the node or client that is expected");
        place.IsEmpty.ShouldBeTrue();
    }

    [Fact]
    public async Task A_large_answer_is_sent_only_to_the_client_that_asked()
    {
        await using var cluster = new RoleCluster(1);
        await cluster.StartAll();
        await cluster.Nodes.Groups[1].Client.Propose(new FileAway("large", RandomNumberGenerator.GetBytes(300_000)));
        var system = cluster.Visit("client:default").System;
        var (asker, other) = (await Recorder.Start(system), await Recorder.Start(system));
        var (test, group) = (new ClusterId("test"), new GroupId("default"));
        var node = $"{cluster.SystemOf(1).Provider.DefaultAddress}/system/raft-default/node";
        var query = PayloadTypes.Get(system).Register<Fetch>().Codec.Encode(new Fetch("large", []), Formats.Newest);
        asker.Send(system, node, new QueryBatch(test, group, [new(1, query)]));
        var lent = PayloadReference.In(((ClientReplyBatch)await asker.Next()).Replies[0].Value)!.Value;
        var request = new PieceRequest(test, group, First, lent.Number, 0, 100);

        other.Send(system, node, request);
        other.Send(system, node, request with { Length = 0 });
        asker.Send(system, node, request);

        ((Piece)await other.Next()).Bytes.ShouldBeNull();
        ((Piece)await asker.Next()).Bytes!.Bytes.Length.ShouldBe(100);
    }

    [Theory, InlineData("audit"), InlineData("enforce"), Slow]
    public async Task The_deny_list_closes_open_connections_and_refuses_new_ones(string mode)
    {
        await using var cluster = new RoleCluster(1, mode);
        await cluster.StartAll();
        var certificate = cluster.Tls.Authority.Issue("stolen", roles: ["client:default"]);
        var thief = cluster.Visit(certificate);
        var honest = cluster.Visit(cluster.Tls.Authority.Issue("honest", roles: ["client:default"]));
        await thief.Client.GetStatus(First);

        await File.AppendAllTextAsync(cluster.DenyList, await File.ReadAllTextAsync(certificate.Certificate));

        await cluster.LogOf(1).Has("A connection is closed: the certificate \"CN=stolen\"");
        await thief.KnocksUntil(thief.Log, "refuses this one", "is on the deny list");
        (await Should.ThrowAsync<NotLeaderException>(thief.Client.Propose(Small, TimeSpan.FromMilliseconds(1))))
            .Message.ShouldContain("is on the deny list");
        (await honest.Client.Propose(Small)).ShouldBe(1);
        await File.WriteAllTextAsync(cluster.DenyList, "# pardoned");
        (await thief.Client.Propose(Small)).ShouldBe(1);
    }

    [Theory, InlineData(Newtonsoft)]
    [InlineData("""
        akka.actor.serialization-bindings { "AkkaRaft.Tests.Transport.Roles.Fetch, AkkaRaft.Tests" = akka-misc }
        """)]
    public async Task A_node_with_a_serializer_that_builds_any_type_refuses_clients(string binding)
    {
        await using var cluster = new RoleCluster(1, more: binding);
        await cluster.StartAll();

        var shop = cluster.Visit("client:default");

        await shop.KnocksUntil(shop.Log, "refuses this one", "which builds any type that a client's bytes name");
    }

    [Fact]
    public async Task A_type_that_is_registered_after_the_start_does_not_open_such_a_serializer()
    {
        await using var cluster = new RoleCluster(1,
            more: Newtonsoft.Replace("Transport.Roles.FileAway", "Groups.Increase"));
        await cluster.StartAll();
        await cluster.Visit("client:default").Client.GetStatus(First);
        var codec = PayloadTypes.Get(cluster.SystemOf(1)).Register<Groups.Increase>().Codec;

        Should.Throw<PayloadUnreadableException>(
            () => codec.Decode(codec.Encode(new Groups.Increase(1), Formats.Newest)))
            .Message.ShouldContain("is bound to NewtonSoftJsonSerializer");
    }

    [Fact]
    public async Task A_node_does_not_start_with_the_certificate_of_a_client()
    {
        await using var cluster = new RoleCluster(1);
        var (certificate, key) = cluster.Issue("shop", "client:default");
        cluster.Nodes.Configure($$"""akka.raft.tls { certificate = "{{certificate}}", private-key = "{{key}}" }""");

        Should.Throw<RaftSettingsException>(() => cluster.Start(1)).Message.ShouldContain("is not a node's");
    }

    [Theory]
    [InlineData("roles = on", "it must be enforce or audit")]
    [InlineData("roles = off", "Use audit until all certificates have roles")]
    [InlineData("subject-roles = [node]", "is not ROLE=SUBJECT")]
    [InlineData("subject-roles = [\"node=node1\"]", "is not ROLE=SUBJECT")]
    [InlineData("subject-roles = [\"client=CN=a\"]", "\"client\" is not a role")]
    [InlineData("subject-roles = [\"node=CN=a\", \"operator=CN = a\"]", "names \"CN=a\" twice")]
    [InlineData("deny-list = missing.txt", "there is no such file")]
    [InlineData("deny-list = ${akka.raft.tls.certificate}", "It denies this system's own certificate")]
    [InlineData("deny-list = ${akka.raft.tls.private-key}", "Line 1 is neither a PEM certificate nor key-sha256:HEX")]
    public async Task A_wrong_setting_is_refused_at_the_start(string setting, string why)
    {
        await using var tls = new TlsSystems();

        tls.Refusal(tls.Hocon(tls.Authority.Issue("node"), more: setting)).Message.ShouldContain(why);
    }

    static long Denials(string role, string mode) => DenialCounts.All
        .Where(count => count.Tags.ToArray().Select(tag => tag.Value).SequenceEqual([role, mode]))
            .Sum(count => count.Value);
}
