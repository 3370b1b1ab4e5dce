using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Process.Tests.Support;

internal static class Statuses
{
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    public static ClusterClient Client(HashmapCluster cluster) => ClusterClient.Connect(cluster);

    public static async Task<RaftStatus> WhenAllAgree(ClusterClient client, HashmapCluster cluster) =>
        (await Eventually.Holds("all nodes to have the same log, committed and applied", () => All(client, cluster),
            all => all.Agree)).All[0]!;

    public static async Task<RaftStatus> When(ClusterClient client, string node, string what,
        Func<RaftStatus, bool> wanted) =>
        (await Eventually.Holds($"node {node} {what}", () => Ask(client, node),
            status => status is not null && wanted(status)))!;

    static async Task<Accounts> All(ClusterClient client, HashmapCluster cluster) =>
        new(await Task.WhenAll(cluster.Nodes.Select(n => Ask(client, n.Id))));

    // Nodes may move, so refresh their addresses from the leader for later requests.
    static Task<RaftStatus?> Ask(ClusterClient client, string node)
    {
        _ = client.TryFindLeader(s_patience, default);
        return client.TryStatus(node, s_patience, default);
    }

    sealed record Accounts(RaftStatus?[] All)
    {
        public bool Agree => All[0] is { } first
            && All.All(s => s is not null && s.LastEntry == first.LastEntry && s.CommitIndex == s.LastEntry.Index
            && s.AppliedIndex == s.CommitIndex);

        public override string ToString() => string.Join("; ", All.Select(s => s?.ToString() ?? "no answer"));
    }
}
