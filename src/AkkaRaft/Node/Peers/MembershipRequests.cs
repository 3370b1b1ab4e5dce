using Akka.Actor;
using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Passes membership changes to the core: those that clients request, and addresses that an operator changed offline.
/// </summary>
internal sealed class MembershipRequests(NodeContext context, ActiveNode node, PeerLinks peers, LeaderHints hints)
{
    // By the core's request id.
    readonly Dictionary<long, (IActorRef Client, long RequestId)> _changes = [];

    long _lastChange;
    TimeSpan? _movedAt;

    public void OnRequest(MembershipRequest request, IActorRef sender)
    {
        _changes.Add(++_lastChange, (sender, request.RequestId));
        node.Step(new ChangeMembership(_lastChange, request.Voters, request.Learners)
            { Expected = request.Expected, Joint = request.Joint, Force = request.Force });
    }

    public void OnEnded(MembershipEnded ended)
    {
        if (_changes.Remove(ended.RequestId, out var asker))
            asker.Client.Tell(new MembershipReply(context.Id, hints.Current, asker.RequestId, ended.Outcome,
                ended.Index, ended.Why), context.Self);
    }

    /// <summary>Answers pending changes as interrupted: their outcome is unknown here.</summary>
    public void Close(string why)
    {
        foreach (var (client, requestId) in _changes.OrderBy(pair => pair.Key).Select(pair => pair.Value))
            client.Tell(new MembershipReply(context.Id, hints.Nobody, requestId, MembershipOutcome.Interrupted,
                LogIndex.Zero, why), context.Self);
    }

    /// <summary>
    /// An operator may have moved members while there was no leader. The next leader writes each new address to the
    /// log, once it has received a message from there.
    /// </summary>
    public void OnTick()
    {
        var state = node.State;
        if (context.Hints.Moved.Count == 0) return;
        if (state.Configurations.EffectiveIndex > state.CommitIndex) return;   // it may be rolled back
        var configuration = state.Configuration;
        List<MovedMember> open = [.. context.Hints.Moved.Where(moved =>
            configuration.Find(moved.Id)?.Address == moved.From)];
        if (open.Count < context.Hints.Moved.Count) StoreMoves(open);

        if (state.Role != RaftRole.Leader || configuration.IsJoint) return;
        if (context.Now.Monotonic - _movedAt < context.Settings.GreetingInterval) return;
        var found = open.Where(moved => peers.AddressOf(moved.Id) == moved.To)
            .ToDictionary(moved => moved.Id, moved => moved.To);
        if (found.Count == 0) return;
        _movedAt = context.Now.Monotonic;
        context.Log.Info("node {0}: writes the new addresses of members to the log: {1}",
            context.Id, string.Join(", ", found.Select(member => $"{member.Key}={member.Value}")));
        var next = configuration.With(member =>
            found.TryGetValue(member.Id, out var address) ? member with { Address = address } : member);
        // If the change fails, a later tick proposes it again.
        Change(next.Voters, next.Learners);
    }

    /// <summary>Requests a change of the effective configuration on the node's own behalf.</summary>
    public void Change(IReadOnlyList<Member> voters, IReadOnlyList<Member> learners,
        (NodeId, StorageId)? joiner = null) =>
        node.Step(new ChangeMembership(++_lastChange, voters, learners)
            { Expected = node.State.Configurations.EffectiveIndex, Joiner = joiner });

    void StoreMoves(IReadOnlyList<MovedMember> open)
    {
        context.Hints.Moved = open;
        try
        {
            context.Options.Addresses!.Store(open);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Harmless: a stored move is ignored once the log no longer has its old address.
            context.Log.Warning("node {0}: the log has the new addresses of its members, but the file that had them "
                + "before cannot be updated: {1}", context.Id, failure.Message);
        }
    }
}
