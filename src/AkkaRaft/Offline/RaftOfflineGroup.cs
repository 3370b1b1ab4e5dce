using Akka.Actor;

namespace AkkaRaft;

/// <summary>
/// A stopped group with all journals in one database. If that lost its newest rows, as after a fail-over to a standby
/// that lacked them, each node refuses to start. This class shows what is missing, and restores the group from the
/// latest log.
/// </summary>
public sealed class RaftOfflineGroup : IAsyncDisposable
{
    readonly List<RaftOfflineNode> _nodes;

    RaftOfflineGroup(List<RaftOfflineNode> nodes) => _nodes = nodes;

    /// <summary>What each node has stored and lost (<see cref="RaftOfflineReport.Lost"/>).</summary>
    public IReadOnlyList<RaftOfflineReport> GetReports() => [.. _nodes.Select(node => node.Report)];

    /// <summary>The node with the latest log (Raft 5.4.1).</summary>
    public RaftOfflineReport Most => Latest.Report;

    RaftOfflineNode Latest => _nodes.MaxBy(node => (node.State.Log.Last.Term, node.State.Log.Last.Index))!;

    /// <summary>Opens the data of all members and changes nothing.</summary>
    /// <param name="system">Runs the journals.</param>
    /// <param name="settings">The settings of one node; <see cref="RaftSettings.JournalPluginId"/> names the
    /// database.</param>
    /// <exception cref="RaftSettingsException">The settings are invalid, or name no database.</exception>
    /// <exception cref="RaftStorageException">A member's data is missing or unreadable.</exception>
    /// <exception cref="RaftNodeException">The stored data contradicts itself.</exception>
    public static async Task<RaftOfflineGroup> Open(ActorSystem system, RaftSettings settings)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        if (settings.JournalPluginId.Length == 0)
        {
            throw new RaftSettingsException("The nodes of the group are not in one place. Nothing was changed.", [
                $"{settings.PathOf(Settings.SettingKeys.JournalPluginId)} is empty: each node has a data folder of its "
                + "own. Recover the one with the most complete log, with RaftOfflineNode.Recover (recover "
                + "--survivors), and start the others empty.",
            ]);
        }

        var group = new RaftOfflineGroup([]);
        try
        {
            // The latest log names the members: repeat until all are open.
            while (group.Missing(settings.NodeId) is { } next)
                group._nodes.Add(await RaftOfflineNode.Open(system, settings.WithNodeId(next)).NoContext());
            return group;
        }
        catch
        {
            await group.DisposeAsync().NoContext();
            throw;
        }
    }

    /// <summary>
    /// Gives the log of <see cref="Most"/> to all nodes and lets them start, in a term a million ahead. Other entries
    /// are lost.
    /// </summary>
    /// <returns>What is stored afterwards.</returns>
    /// <exception cref="InvalidOperationException">Too few voters can take that log, as theirs end before it begins.
    /// Nothing was changed: use <see cref="RaftOfflineNode.Recover"/>.</exception>
    /// <exception cref="RaftStorageException">The journals failed. Call it again.</exception>
    public async Task<IReadOnlyList<RaftOfflineReport>> BringBack()
    {
        var latest = Latest;
        var (log, members) = (latest.State.Log, latest.State.Configuration);
        var able = _nodes.Where(node => node.CanFollow(log)).Select(node => node.State.Self).ToHashSet();
        if (!members.Quorum.Holds(able.Contains))
        {
            throw new InvalidOperationException(
                $"Only the nodes {string.Join(", ", able)} can be given the log of node {latest.State.Self}, which "
                + $"begins behind entry {log.Base.Index}, which is not a majority. Nothing was changed. Recover node "
                + $"{latest.State.Self} alone, with RaftOfflineNode.Recover (recover --survivors).");
        }

        var reached = _nodes.Max(node => Math.Max(node.State.Term.Value, node.Report.Lost?.Term.Value ?? 0));
        var term = new Term(reached + ManualRecovery.TermsAhead);
        foreach (var node in _nodes) await node.Follow(log, term).NoContext();
        // Last: no node may start before all have the log.
        foreach (var node in _nodes) await node.ForgetLoss().NoContext();
        return GetReports();
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) await node.DisposeAsync().NoContext();
    }

    NodeId? Missing(NodeId first)
    {
        if (_nodes.Count == 0) return first;
        var members = Latest.State.Configuration.Members.Select(member => member.Id);
        var missing = members.FirstOrDefault(id => _nodes.TrueForAll(node => node.State.Self != id));
        return missing.Value is null ? null : missing;
    }
}
