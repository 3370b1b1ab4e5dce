using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Samples.ClusterLauncher.Measuring;

internal sealed record MeasuredCluster
{
    /// <summary>HOCON for a node's id.</summary>
    public Func<string, string> ConfigOf { get; init; } = _ => "";

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    public async Task Start(HashmapCluster cluster, TimeSpan timeout, CancellationToken cancellationToken)
    {
        foreach (var node in cluster.Nodes)
        {
            foreach (var (name, value) in Environment) node.Environment[name] = value;
            await Configure(node, ConfigOf(node.Id), cancellationToken);
            node.MoreArguments.AddRange(["--config", FileOf(node)]);
        }

        foreach (var node in cluster.Nodes) node.Start();
        await Task.WhenAll(cluster.Nodes.Select(node => node.WhenReady(timeout, cancellationToken)));
    }

    /// <summary>For the node's next start.</summary>
    public static Task Configure(HashmapNode node, string config, CancellationToken cancellationToken) =>
        File.WriteAllTextAsync(FileOf(node), config, cancellationToken);

    static string FileOf(HashmapNode node) => Path.ChangeExtension(node.LogFile, ".conf");
}
