using System.Text.Json.Nodes;

namespace AkkaRaft.Tool;

/// <summary>The sessions of a command that covers all groups of a cluster's processes, unless one is named.</summary>
internal sealed class ProcessGroups : IAsyncDisposable
{
    const string JournalGroup = "persistence";

    /// <summary>A slow process may be the only one that runs a group, or that can list its groups.</summary>
    static readonly TimeSpan GraceOfChange = TimeSpan.FromSeconds(2);

    readonly ClientSession _first;
    readonly List<FoundProcess> _found;

    ProcessGroups(ClientSession first, IReadOnlyList<ClientSession> all, List<FoundProcess> found) =>
        (_first, All, _found) = (first, all, found);

    /// <summary>The group of the settings comes first, if it runs. Empty if no process answers.</summary>
    public IReadOnlyList<ClientSession> All { get; }

    /// <summary>Whether the output must name the groups.</summary>
    public bool AreSeveral => All.Count > 1;

    /// <summary>Finds the groups. If there are none, it says why on stderr.</summary>
    /// <exception cref="RaftSettingsException">The settings are invalid.</exception>
    /// <exception cref="FormatException">The configuration file is unusable.</exception>
    public static Task<ProcessGroups> Open(OperatorProgram app, ClientOptions options) =>
        Open(app, options, grace: null);

    /// <summary>The same for a command that must not miss a group.</summary>
    public static async Task<ProcessGroups> OpenForChange(OperatorProgram app, ClientOptions options,
        TimeSpan? grace = null)
    {
        var groups = await Open(app, options, grace ?? GraceOfChange);
        if (groups is { All.Count: > 0, _found.Count: > 0 }) groups.SayWhatMayBeMissed(options);
        return groups;
    }

    /// <summary>The peers that did not say which groups they run. Empty if the command names its group.</summary>
    public IEnumerable<RaftMember> Silent(ClientOptions options) =>
        options.CoversAllGroups ? options.Peers.Except(_found.Select(process => process.Peer)) : [];

    /// <summary>Whether the group runs in the same processes as the first one, and under the same node ids.</summary>
    public bool IsLikeFirst(ClientSession session) => NodesOf(session).SequenceEqual(NodesOf(All[0]));

    /// <summary>The start of a line about a group: its name, if there are several.</summary>
    public string Label(ClientSession session) => AreSeveral ? $"group {session.Group}: " : "";

    /// <summary>The output for one group, which begins with its name if there are several.</summary>
    /// <param name="at">The position in <see cref="All"/>.</param>
    /// <param name="json">Null for text.</param>
    /// <param name="text">Makes that text.</param>
    public string Shown(int at, JsonObject? json, Func<string> text)
    {
        if (!AreSeveral) return json?.ToJsonString() ?? text();
        json?.Insert(0, "group", All[at].Group.Value);
        return json?.ToJsonString() ?? $"{(at == 0 ? "" : "\n")}group {All[at].Group}\n{text()}";
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(All.Except([_first]).Select(other => other.Client.DisposeAsync().AsTask()));
        await _first.DisposeAsync();
    }

    static async Task<ProcessGroups> Open(OperatorProgram app, ClientOptions options, TimeSpan? grace)
    {
        var first = ClientSession.Open(app, options, checksNames: !options.CoversAllGroups);
        if (!options.CoversAllGroups) return new ProcessGroups(first, [first], []);

        var search = first.NewSearch();
        search.Grace = grace ?? search.Grace;
        var found = await search.Run(options.Timeout);
        // The journal comes last, so that its backup has the events that the other groups' projections have seen.
        var groups = found.SelectMany(process => process.Nodes).Where(node => node.Cluster == options.Cluster)
            .Select(node => node.Group).Distinct()
            .OrderBy(group => (group != first.Group, group.Value == JournalGroup))
            .ThenBy(group => group.Value, StringComparer.Ordinal).ToList();
        if (groups.Count == 0)
            StderrLogger.Say(search.WhyWrong(found)
                ?? $"{search.WhySilent} {StatusCommands.WhyNobodyAnswers(options)}");
        return new ProcessGroups(first, [.. groups.Select(group => group == first.Group
            ? first
            : first.OfOtherGroup(group, PeersOf(group, options, found)))], found);
    }

    void SayWhatMayBeMissed(ClientOptions options)
    {
        if (_found.TrueForAll(process => process.IsEarlier))
            StderrLogger.Say("Nodes of release 0.6 do not list their groups. If they run more than "
                + $"{string.Join(", ", All.Select(session => session.Group))}, repeat this with each --group.");
        foreach (var silent in Silent(options))
            StderrLogger.Say($"Node {silent.Id} does not answer. A group that no other process runs is left out.");
        var foreign = _found.SelectMany(process => process.Nodes).Where(node => node.Cluster != options.Cluster);
        foreach (var (cluster, group) in foreign.Select(node => (node.Cluster, node.Group)).Distinct())
            StderrLogger.Say($"Group {group} is of another cluster. For that, repeat this with --cluster {cluster}.");
    }

    // A process of release 0.6 may run the group without saying so.
    IEnumerable<(string Address, NodeId Node)> NodesOf(ClientSession session) =>
        from process in _found
        from node in process.Nodes
        where !process.IsEarlier && (node.Cluster, node.Group) == (session.Client.Settings.ClusterId, session.Group)
        select (process.Peer.Address, node.Node);

    // A silent process may run the group too.
    static IEnumerable<RaftMember> PeersOf(GroupId group, ClientOptions options, List<FoundProcess> found)
    {
        var running = found.SelectMany(process => process.Nodes
            .Where(node => node.Cluster == options.Cluster && node.Group == group)
            .Select(node => new RaftMember(node.Node, process.Peer.Address)));
        return running.Concat(options.Peers.Except(found.Select(process => process.Peer))).DistinctBy(peer => peer.Id);
    }
}
