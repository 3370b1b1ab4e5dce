using Akka.Actor;
using AkkaRaft.Model;
using AkkaRaft.Transport;

namespace AkkaRaft.Tool;

/// <summary>What one process runs.</summary>
/// <param name="Peer">Its address, and the id under which the command line names it.</param>
/// <param name="Nodes">Its nodes; empty if its system has another name.</param>
/// <param name="OtherSystem">That name.</param>
internal sealed record FoundProcess(RaftMember Peer, IReadOnlyList<HostedNode> Nodes, string? OtherSystem = null)
{
    /// <summary>Whether it runs release 0.6, and so may have more nodes.</summary>
    public bool IsEarlier { get; init; }
}

/// <summary>Asks the processes of a cluster which groups they run.</summary>
internal sealed class GroupSearch(ActorSystem system, RaftClient client)
{
    /// <summary>How long the expected group has to answer.</summary>
    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    RaftClientSettings Settings => client.Settings;

    /// <summary>How long the other processes have to answer after the first one.</summary>
    public TimeSpan Grace { get; set; } = Pause;

    /// <summary>The client's reason for a node's silence, which may name a refused secret.</summary>
    public string? WhySilent { get; private set; }

    /// <returns>The processes that answer within the time, or soon after the first one.</returns>
    public async Task<List<FoundProcess>> Run(TimeSpan timeout, CancellationToken cancellation = default)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var asked = Settings.ContactPoints.Select(peer => Ask(peer, timeout, ended.Token)).ToList();
        await foreach (var answered in Task.WhenEach(asked))
        {
            if (await answered is not null) ended.CancelAfter(Grace);
        }

        return [.. (await Task.WhenAll(asked)).OfType<FoundProcess>()];
    }

    /// <summary>Names what the processes run, unless that is what the client asks for.</summary>
    public string? WhyWrong(List<FoundProcess> found)
    {
        var (cluster, group) = (Settings.ClusterId, Settings.GroupId);
        var nodes = found.SelectMany(process => process.Nodes).ToList();
        var groups = nodes.Where(node => node.Cluster == cluster).Select(node => node.Group.Value).Distinct().ToList();
        if (found.Count == 0 || groups.Contains(group.Value)) return null;
        if (groups.Count > 0)
            return $"The nodes have no group \"{group}\". They run: {string.Join(", ", groups)}. Give --group "
                + $"{(groups is [var only] ? only : "with one of these")}.";
        if (nodes is [var other, ..])
            return $"The nodes are of the cluster \"{other.Cluster}\", and not of \"{cluster}\". Give --cluster "
                + $"{other.Cluster}, or check the addresses.";
        return found.Find(process => process.OtherSystem is not null)?.OtherSystem is { } name
            ? $"The nodes' ActorSystem is named \"{name}\", and not \"{Settings.SystemName}\". Give --system {name}."
            : null;
    }

    // Release 0.6 has no list of groups, and would log the request as an intrusion. So the expected group comes first.
    async Task<FoundProcess?> Ask(RaftMember peer, TimeSpan timeout, CancellationToken ended)
    {
        var status = client.Status.GetStatus(peer.Id, peer.Address, timeout, ended);
        Client.RequestChannel.Abandon(status);
        var deadline = client.Channel.DeadlineOf(timeout);
        await Task.WhenAny(status, Task.Delay(Pause, ended));
        // Each attempt waits longer, because the process may only be slow, and a late reply is dropped.
        for (var patience = Pause; !ended.IsCancellationRequested; patience = Shorter(patience + Pause, deadline))
        {
            if (WithoutList(peer, status) is { } earlier) return earlier;
            if (MisnamedSystems.Of(system).NameAt(dialed => $"{dialed.Host}:{dialed.Port}" == peer.Address) is { } name)
                return new FoundProcess(peer, [], name);
            if (client.Channel.Now >= deadline) break;
            if (await AskForList(peer, patience, ended) is { } reply) return new FoundProcess(peer, reply.Nodes);
        }

        await Task.WhenAny(status);
        WhySilent ??= status.Exception?.InnerException?.Message;
        return status.IsCompletedSuccessfully ? WithoutList(peer, status) : null;
    }

    TimeSpan Shorter(TimeSpan wait, TimeSpan deadline) =>
        client.Channel.Left(client.Channel.StepDeadline(deadline, wait));

    // With auto-join, a node of release 0.6 names the other groups of its process.
    FoundProcess? WithoutList(RaftMember peer, Task<RaftStatus> status)
    {
        var isEarlier = status.IsCompletedSuccessfully
            && !(status.Result.Release?.NewestFormat >= Consensus.Formats.SafeDefaults);
        if (!isEarlier && status.Exception?.InnerException is not AccessDeniedException) return null;
        var groups = (isEarlier ? status.Result.Bootstrap.OtherGroups : []).Prepend(Settings.GroupId);
        return new FoundProcess(peer, [.. groups.Select(group => new HostedNode(Settings.ClusterId, group, peer.Id))])
            { IsEarlier = isEarlier };
    }

    async Task<GroupsReply?> AskForList(RaftMember peer, TimeSpan patience, CancellationToken ended)
    {
        var path = $"{NodePath.ProtocolOf(system)}://{Settings.SystemName}@{peer.Address}/system/"
            + NodePath.DirectoryName;
        try
        {
            return await ((ExtendedActorSystem)system).Provider.ResolveActorRef(path)
                .Ask<GroupsReply>(new GroupsRequest(), patience, ended);
        }
        catch (Exception silent) when (silent is AskTimeoutException or OperationCanceledException)
        {
            return null;
        }
    }
}
