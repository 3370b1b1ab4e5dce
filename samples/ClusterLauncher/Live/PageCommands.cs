using AkkaRaft.Dashboard;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Samples.ClusterLauncher.Live;

/// <summary>The dashboard's buttons that kill, start, pause and resume processes, to demonstrate a failover.</summary>
internal static class PageCommands
{
    public static IEnumerable<RaftDashboardCommand> Of(HashmapCluster cluster)
    {
        return
        [
            Command("kill", "Kill", "is killed", node => node.Kill()),
            Command("start", "Start", "starts", AtOnce(node => node.Start())),
            Command("pause", "Pause", "is paused", AtOnce(node => node.Pause())),
            Command("resume", "Resume", "is resumed", AtOnce(node => node.Resume())),
        ];

        RaftDashboardCommand Command(string name, string label, string done, Func<HashmapNode, Task> run) =>
            new(name, label, async (target, _) =>
            {
                await run(cluster[$"{target.Node}"]);
                return $"Node {target.Node} {done}.";
            });
    }

    static Func<HashmapNode, Task> AtOnce(Action<HashmapNode> act) => node =>
    {
        act(node);
        return Task.CompletedTask;
    };
}
