namespace AkkaRaft.Client;

/// <summary>The status and diagnostic calls of a <see cref="RaftClient"/>.</summary>
/// <remarks>Without an address, a node must be a contact point or a member that the client has learned of.</remarks>
internal sealed class StatusClient(RequestChannel channel)
{
    static readonly TimeSpan MaxStatusBackoff = TimeSpan.FromMinutes(1);

    public Task<RaftStatus> GetStatus(NodeId node, string? address, TimeSpan? timeout,
        CancellationToken cancellation) =>
        channel.Ask(new StatusOperation(node, NodeAddress.OrNull(address)), timeout, cancellation);

    public Task<RaftExplanation> Explain(NodeId node, string? address, TimeSpan? timeout,
        CancellationToken cancellation) =>
        channel.Ask(new ExplainOperation(node, NodeAddress.OrNull(address)), timeout, cancellation);

    public Task<RaftActivity> GetActivity(NodeId node, string? address, TimeSpan? timeout,
        CancellationToken cancellation) =>
        channel.Ask(new ActivityOperation(node, NodeAddress.OrNull(address)), timeout, cancellation);

    /// <summary>The status of a node that reports itself as the leader. It has a configuration.</summary>
    public async Task<RaftStatus> GetLeaderStatus(TimeSpan deadline, CancellationToken cancellation)
    {
        // Each attempt waits longer, because the leader may only be slow, and a late reply is dropped.
        for (var wait = channel.Settings.RetryInterval; ; wait += wait < MaxStatusBackoff ? wait : TimeSpan.Zero)
        {
            var leader = await channel.FindLeader(channel.Left(deadline), cancellation).NoContext();
            try
            {
                var timeout = channel.Left(channel.StepDeadline(deadline, wait));
                var status = await GetStatus(leader.Node, leader.Address, timeout, cancellation).NoContext();
                if (status is { Role: RaftRole.Leader, Configuration: not null }) return status;
            }
            catch (NodeUnreachableException) when (channel.Now < deadline)
            {
                // The leader may have died since it was found, so search again.
            }
        }
    }

    public async Task<RaftDiagnosis> Diagnose(TimeSpan? timeout, CancellationToken cancellation)
    {
        var answers = new List<RaftExplanation>();
        var silent = new List<RaftSilentNode>();
        var given = channel.Settings.ContactPoints;
        // Discovery yields no node ids. The search learns them from any node, even if there is no leader.
        if (given.IsEmpty)
            await channel.FindLeader(timeout, cancellation).NoContext(ConfigureAwaitOptions.SuppressThrowing);
        var contacts = (given.IsEmpty ? channel.Open.Members : given).ToDictionary(at => at.Id, at => at.Address);
        await AskAll(contacts).NoContext();

        var otherVoters = answers
            .SelectMany(answer => answer.Status.Peers.Where(peer => answer.Voters.Contains(peer.Node)))
            .Where(peer => !contacts.ContainsKey(peer.Node)).DistinctBy(peer => peer.Node);
        await AskAll(otherVoters.ToDictionary(peer => peer.Node, peer => peer.Address)).NoContext();
        return Diagnosis.Of(answers, silent);

        // Asks all nodes at once, but awaits them in turn to stay on the caller's scheduler.
        async Task AskAll(Dictionary<NodeId, string> nodes)
        {
            var asked = nodes.OrderBy(node => node.Key)
                .Select(node => (node.Key, node.Value, Explain(node.Key, node.Value, timeout, cancellation))).ToList();
            foreach (var (id, address, answer) in asked)
            {
                try
                {
                    answers.Add(await answer.NoContext());
                }
                catch (NodeUnreachableException)
                {
                    silent.Add(new RaftSilentNode(id, address));
                }
            }
        }
    }

    public async Task<RaftStateCheck> Verify(TimeSpan? timeout, CancellationToken cancellation)
    {
        // Fails early if there is no leader.
        await GetLeaderStatus(channel.DeadlineOf(timeout), cancellation).NoContext();
        return await channel.Ask(new VerifyOperation(), timeout ?? TimeSpan.FromMinutes(10), cancellation).NoContext();
    }
}
