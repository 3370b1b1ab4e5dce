using System.Runtime.CompilerServices;
using AkkaRaft.Client;
using AkkaRaft.Serialization;

namespace AkkaRaft;

/// <content>What nodes say of themselves.</content>
public sealed partial class RaftClient
{
    // Weak: a client may be dropped without a word.
    static readonly ConditionalWeakTable<RaftClient, object?> Open = [];

    /// <summary>The clients of this process that can still be used. Each of its nodes has one.</summary>
    internal static IEnumerable<RaftClient> OfThisProcess => Open.Select(client => client.Key)
        .Where(client => !client._intake.WhenClosed.IsCompleted && !client._system.WhenTerminated.IsCompleted);

    /// <summary>Another client of the same group: it works when this one has too much to do.</summary>
    internal RaftClient Another() =>
        Create(_system, Settings, PayloadCodec.Get(_system), Nodes(_system, Settings));

    /// <summary>Asks one node for its status, whether it leads or not.</summary>
    /// <param name="node">A contact point, or the leader that this client has found.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// The status. The task fails with <see cref="NodeUnreachableException"/>, at once if the node's address is not
    /// known.
    /// </returns>
    public Task<RaftStatus> GetStatus(NodeId node, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Begin((limit, deadline) => new StatusOperation(node, limit, deadline), timeout, cancellationToken);

    /// <summary>
    /// Asks one node why there is no leader, or why nothing is committed. <see cref="Diagnose"/> asks all.
    /// </summary>
    /// <inheritdoc cref="GetStatus" path="/param"/>
    /// <returns>The node's evidence. The task fails as that of <see cref="GetStatus"/>.</returns>
    public Task<RaftExplanation> Explain(NodeId node, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Begin((limit, deadline) => new ExplainOperation(node, limit, deadline), timeout, cancellationToken);

    /// <summary>Asks one node for its last events, and how many commands it has committed and refused.</summary>
    /// <inheritdoc cref="GetStatus" path="/param"/>
    /// <returns>
    /// The answer, also without a leader. The task fails as that of <see cref="GetStatus"/>, and after the time-out for
    /// a node of release 0.1, which does not know the question.
    /// </returns>
    public Task<RaftActivity> GetActivity(NodeId node, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Begin((limit, deadline) => new ActivityOperation(node, limit, deadline), timeout, cancellationToken);

    /// <summary>
    /// Asks all contact points, and then the voters that they name, why there is no leader, or why nothing is
    /// committed.
    /// </summary>
    /// <param name="timeout">For each node; default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The findings with their evidence. Never fails because nodes do not answer.</returns>
    public async Task<RaftDiagnosis> Diagnose(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var answers = new List<RaftExplanation>();
        var silent = new List<RaftSilentNode>();
        // Discovery gives no ids: any node names them, also without a leader.
        if (Settings.ContactPoints.IsEmpty)
            await FindLeader(timeout, cancellationToken).NoContext(ConfigureAwaitOptions.SuppressThrowing);
        var contacts = (Settings.ContactPoints.IsEmpty ? _intake.Members : Settings.ContactPoints)
            .ToDictionary(contact => contact.Id, contact => contact.Address);
        await Gather(contacts).NoContext();

        var others = answers.SelectMany(answer => answer.Status.Peers.Where(peer => answer.Voters.Contains(peer.Node)
            && !contacts.ContainsKey(peer.Node)))
            .DistinctBy(peer => peer.Node).ToDictionary(peer => peer.Node, peer => peer.Address);
        await Gather(others).NoContext();
        return Diagnosis.Of(answers, silent);

        async Task Gather(IReadOnlyDictionary<NodeId, string> nodes)
        {
            // All are asked at once, and awaited in turn: nothing may leave the caller's scheduler.
            var asked = nodes.OrderBy(node => node.Key)
                .Select(node => (Id: node.Key, Address: node.Value,
                    Answer: Explain(new RaftMember(node.Key, node.Value), timeout, cancellationToken))).ToList();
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

    /// <summary>As the public method, for a node that is perhaps no contact point.</summary>
    internal Task<RaftExplanation> Explain(RaftMember node, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Begin((limit, deadline) => new ExplainOperation(node.Id, limit, deadline, AddressOf(node)), timeout,
            cancellationToken);

    /// <inheritdoc cref="Explain(RaftMember, TimeSpan?, CancellationToken)" />
    internal Task<RaftActivity> GetActivity(RaftMember node, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Begin((limit, deadline) => new ActivityOperation(node.Id, limit, deadline, AddressOf(node)), timeout,
            cancellationToken);

    static NodeAddress? AddressOf(RaftMember node) =>
        NodeAddress.TryParse(node.Address, out var address) ? address : null;
}
