using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Hosting.Stopping;

/// <summary>Stops the host when a node has failed permanently, unless the options disable that.</summary>
internal sealed class NodeFailures(
    RaftHostingOptions options, IHostApplicationLifetime host, ILogger<NodeFailures> log)
{
    public async Task Watch(RaftGroup group)
    {
        // A node whose handler never returns cannot stop, because its state machine's actor never ends.
        var hung = group.Liveness.WhenGivenUp;
        var cause = await Task.WhenAny(group.WhenStopped, hung).NoContext() == hung
            ? new TimeoutException(await hung.NoContext())
            : (await group.WhenStopped.NoContext()).Cause;
        if (cause is null || !options.StopHostWithNode) return;
        log.LogCritical(cause, "The host is stopping because node {Node} of group {Group} has failed permanently.",
            group.Settings.NodeId, group.Settings.GroupId);
        if (Environment.ExitCode == 0) Environment.ExitCode = 1;
        host.StopApplication();
    }
}
