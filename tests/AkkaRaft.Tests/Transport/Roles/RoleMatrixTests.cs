using AkkaRaft.Authorization;
using AkkaRaft.Protocol;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Roles;

/// <summary>Each role against each message, over real connections to a node of a running cluster.</summary>
[Trait("Category", "Integration")]
public sealed class RoleMatrixTests
{
    const string Reads = "LQ NQ SQ XQ HQ QB LC EQ FQ FR";
    const string Answers = "LR NR SR XR HR CR LN ER FQ FR";
    const string Everything = "*";

    static readonly ClusterId Marker = new("marker");

    // A bundle is tested as the carrier of the others.
    static readonly List<IRaftWireMessage> Samples =
        [.. Messages.Wire.Values.Where(message => message is not MessageBundle).DistinctBy(ManifestOf)];

    [Fact]
    public void Each_message_has_a_rule_and_a_sample()
    {
        var manifests = WireMessages.All.Select(message => message.Manifest).ToList();

        AccessPolicy.Rules.Keys.ShouldBe(manifests, ignoreOrder: true);
        Samples.Select(ManifestOf).Append(BundleFormat.Manifest).ShouldBe(manifests, ignoreOrder: true);
    }

    [Theory, Slow]
    [InlineData("node", Everything, Everything)]
    [InlineData("operator", $"{Reads} PB TQ MQ KQ KP CQ OQ YQ GQ ZQ ZE", $"{Answers} TR MR KR KC CY OR YR GY")]
    [InlineData("client:*", $"{Reads} PB", Answers)]
    [InlineData("client:default+spy", $"{Reads} PB", Answers)]
    [InlineData("client:default+spy:read-only", Reads, Answers)]
    [InlineData("client:defaul+default2+sp+spy2+Spy", "LQ NQ", "LR NR")]
    public async Task A_role_sends_and_receives_exactly_its_messages(string role, string sends, string receives)
    {
        await using var cluster = new RoleCluster(3);
        await cluster.StartAll();
        var (node, visitor) = (cluster.SystemOf(1), cluster.Visit(role).System);
        Bundler.Of(visitor);
        var (spy, app, inbox) =
            (await Recorder.Start(node, "spy"), await Recorder.Start(node), await Recorder.Start(visitor));
        var real = $"{node.Provider.DefaultAddress}/system/raft-default/node";
        var question = new WhoLeadsRequest(Marker, new GroupId("default"));

        foreach (var bundled in (bool[])[false, true])
        {
            Send(visitor, inbox, app.Path, bundled);
            Send(visitor, inbox, spy.Path, bundled);
            inbox.Send(visitor, spy.Path, question);
            (await spy.Before(question.Equals)).Select(ManifestOf).ShouldBe(Only(sends));
            if (role == "node") continue;
            app.IsEmpty.ShouldBeTrue();

            // The real node tells the sender of each denial. The samples name another cluster, so it acts on none.
            // A new asker, because the node also announces later leaders to one.
            var asker = await Recorder.Start(visitor);
            Send(visitor, asker, real, bundled);
            asker.Send(visitor, real, question with { Cluster = new ClusterId("test") });
            var replies = await asker.Before(reply => reply is LeaderReply { IsOtherCluster: false });
            replies.Count(reply => reply is RequestDenied or ClientReplyBatch { Replies: [{ IsDenied: true }, ..] })
                .ShouldBe(Samples.Count - Only(sends).Count);
        }

        var fresh = await Recorder.Start(visitor);
        fresh.Send(visitor, spy.Path, question);
        await spy.Next();
        var known = $"{spy.LastSender.Path}";
        var last = new LeaderReply(new NodeId("marker"), LeaderHint.Nobody());
        foreach (var bundled in (bool[])[false, true])
        {
            Send(node, spy, known, bundled);
            spy.Send(node, known, last);
            (await fresh.Before(reply => reply is LeaderReply { From.Value: "marker" })).Select(ManifestOf)
                .ShouldBe(Only(receives));
        }
    }

    [Theory, InlineData("node", true), InlineData("operator", false), InlineData("client:*", false)]
    public async Task Only_a_node_exchanges_messages_with_the_application(string role, bool isAllowed)
    {
        await using var cluster = new RoleCluster(1);
        await cluster.StartAll();
        var (node, visitor) = (cluster.SystemOf(1), cluster.Visit(role).System);
        var (spy, app, inbox) =
            (await Recorder.Start(node, "spy"), await Recorder.Start(node), await Recorder.Start(visitor));
        var question = new WhoLeadsRequest(Marker, new GroupId("spy"));

        foreach (var to in (string[])[app.Path, spy.Path])
        {
            inbox.Send(visitor, to, "text");
            visitor.ActorSelection(to).Tell(question with { Cluster = new ClusterId("selected") }, inbox.Actor);
            inbox.Send(visitor, to, new ActorIdentity(new Increase(1), inbox.Actor));
        }

        inbox.Send(visitor, spy.Path, question);
        (await spy.Before(question.Equals)).Count.ShouldBe(isAllowed ? 3 : 0);
        if (isAllowed) (await app.Next()).ShouldBe("text");
        else app.IsEmpty.ShouldBeTrue();

        spy.LastSender.Tell("text", app.Actor);
        spy.LastSender.Tell(new LeaderReply(new NodeId("1"), LeaderHint.Nobody()), spy.Actor);
        (await inbox.Before(reply => reply is LeaderReply)).Count.ShouldBe(isAllowed ? 1 : 0);
    }

    [Fact]
    public async Task An_operator_cannot_stop_an_actor_with_a_system_message()
    {
        await using var cluster = new RoleCluster(1);
        await cluster.StartAll();
        var visitor = cluster.Visit("operator");
        var node = $"{cluster.SystemOf(1).Provider.DefaultAddress}/system/raft-default/node";

        ((IInternalActorRef)visitor.System.Provider.ResolveActorRef(node)).Stop();

        await cluster.LogOf(1).Has("Access is denied", "a system message", "needs the role node");
        (await visitor.Client.Propose(new FileAway("a", [1]))).ShouldBe(1);
    }

    static string ManifestOf(object message) => WireMessages.Of(message).Manifest;

    static List<string> Only(string manifests) =>
        [.. Samples.Select(ManifestOf).Where(one => manifests == Everything || manifests.Split(' ').Contains(one))];

    static void Send(ExtendedActorSystem system, Recorder from, string to, bool bundled)
    {
        var path = ActorPath.Parse(to);
        if (!bundled) Samples.ForEach(message => from.Send(system, to, message));
        else system.Provider.ResolveActorRef($"{path.Address}{BundleReceiver.LocalPath}").Tell(new MessageBundle(
            Samples.ConvertAll(message => new BundledMessage(path.ToStringWithoutAddress(), from.Path, message))),
            ActorRefs.NoSender);
    }

    sealed record Increase(long By);
}
