using AkkaRaft.StateMachine;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Client;

/// <summary>What a purge would discard, because it may have copies of deleted data.</summary>
/// <param name="Leader">The leader's status, which counts the changes of the feeds.</param>
/// <param name="Through">What was deleted up to this index is purged.</param>
/// <param name="Keys">The number of idempotency keys.</param>
internal sealed record PurgePlan(RaftStatus Leader, LogIndex Through, long Keys);

/// <summary>How the purge of one node has ended.</summary>
/// <param name="Node">The node.</param>
/// <param name="IsPurged">Whether its files are free of the deleted data.</param>
/// <param name="Remark">Why not, or else what lies beyond those files. It may be empty.</param>
internal sealed record PurgedNode(NodeId Node, bool IsPurged, string Remark);

/// <summary>Makes deleted data leave every member of a group: first its state, and then each node's files.</summary>
/// <remarks>Each step can be repeated, so an interrupted purge is simply run again.</remarks>
internal sealed class PurgeClient(RequestChannel channel, StatusClient status, RaftInspector inspector)
{
    /// <summary>Changes nothing.</summary>
    /// <exception cref="RaftException">The group has no leader, or an older release.</exception>
    public async Task<PurgePlan> Plan()
    {
        while (true)
        {
            var (tables, readAt) = await inspector.ReadTables(null, default).NoContext();
            var leader = await Leader().NoContext();
            if (leader.Upgrade is not { } upgrade || !new ReplayRules(upgrade.Format).HasPurges) throw TooOld();

            // Only the read is linearizable. The status may be that of a leader that has just been elected, which does
            // not know yet what is committed, and so does not count the latest changes of the feeds.
            if (leader.AppliedIndex >= readAt)
            {
                var keys = tables.FirstOrDefault(table => table.Name == IdempotencyTables.Keys)?.Rows ?? 0;
                return new PurgePlan(leader, readAt, keys);
            }

            await channel.Pause(default).NoContext();
        }
    }

    /// <param name="plan">What the operator has accepted.</param>
    /// <param name="timeout">For each node.</param>
    /// <param name="onProgress">Gets a node, and a sentence about what it does.</param>
    /// <exception cref="RaftException">The group has no leader.</exception>
    public async Task<IReadOnlyList<PurgedNode>> Run(PurgePlan plan, TimeSpan timeout,
        Action<NodeId, string> onProgress)
    {
        // First, because the repeat of a key copies its result into the log and into a session.
        if (plan.Keys > 0) await DropResults(plan.Through).NoContext();
        // A reader that keeps up gets the last changes before they go.
        if (plan.Leader.Actions.Changes > 0) await Task.Delay(FeedProtocol.LongestWait, channel.Time).NoContext();
        var order = new ActionsOperation(ofOutbox: false, [], null) { PurgeThrough = plan.Through };
        var note = new LogIndex((await channel.Ask(order, null, default).NoContext()).Changed);
        if (note == LogIndex.Zero) throw TooOld();

        // A node that repairs itself meanwhile may get old data from one whose turn is still to come. It has restarted
        // then, so a second round purges it again. Any other node answers at once.
        var failed = (await Round([]).NoContext()).FindAll(node => !node.IsPurged);
        return await Round(failed).NoContext();

        // A member may join meanwhile, so the list is read again after each node.
        async Task<List<PurgedNode>> Round(List<PurgedNode> ended)
        {
            while (NextMember(await SettledLeader(note).NoContext(), ended) is { } member)
                ended.Add(await Purge(member, note, timeout, onProgress).NoContext());
            return ended;
        }
    }

    // One at a time, so that a majority keeps its disks for the log. The leader is last: a follower that lags may need
    // the entries that it would drop.
    static RaftConfigurationMember? NextMember(RaftStatus leader, List<PurgedNode> ended) =>
        leader.Configuration!.Members.ExceptBy(ended.Select(one => one.Node), member => member.Id)
            .OrderBy(member => member.Id == leader.Node).FirstOrDefault();

    static QueryFailedException TooOld() => new("A purge needs release 0.7 on all members of the group. Nothing was "
        + "changed. Finish the upgrade; akkaraft status shows what it waits for.");

    Task<RaftStatus> Leader() => status.GetLeaderStatus(channel.DeadlineOf(null), default);

    // An uncommitted removal may be undone, and a leader that was deposed before the note may not know all members.
    async Task<RaftStatus> SettledLeader(LogIndex note)
    {
        var deadline = channel.DeadlineOf(null);
        while (true)
        {
            var leader = await Leader().NoContext();
            if (leader.CommitIndex >= note && leader.Configuration!.IsCommitted) return leader;
            if (channel.Now >= deadline)
                throw new QueryFailedException("It is not settled which nodes are members, because the leader does "
                    + "not commit. Start the nodes that are down, and purge again.");
            await channel.Pause(default).NoContext();
        }
    }

    async Task DropResults(LogIndex through)
    {
        var purge = new Proto.ResultsPurge { Through = through.Value };
        while (await inspector.Run(new Proto.OperatorCommand { Purge = purge }).NoContext() is { Value: { } next })
            purge.From = ByteString.CopyFrom(next.Bytes.Span);
    }

    async Task<PurgedNode> Purge(RaftConfigurationMember member, LogIndex note, TimeSpan timeout,
        Action<NodeId, string> onProgress)
    {
        var (deadline, address) = (channel.DeadlineOf(timeout), NodeAddress.OrNull(member.Address)!);
        try
        {
            while (true)
            {
                var poll = new PurgeOperation(member.Id, address, channel.NextId(), note);
                var reply = await channel.Ask(poll, null, default).NoContext();
                if (reply.Outcome != PurgeOutcome.Working)
                    return new PurgedNode(member.Id, reply.Outcome == PurgeOutcome.Done, reply.Why);
                if (channel.Now >= deadline)
                    return new PurgedNode(member.Id, false, $"It needs more than {Phrase.Time(timeout)}. {reply.Why}");
                onProgress(member.Id, reply.Why);
                await channel.Pause(default).NoContext();
            }
        }
        catch (NodeUnreachableException unreachable)
        {
            return new PurgedNode(member.Id, false, unreachable.Message);
        }
    }
}
