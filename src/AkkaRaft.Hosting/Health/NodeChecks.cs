using System.Diagnostics.CodeAnalysis;
using Akka.DependencyInjection;
using Akka.Hosting;
using AkkaRaft.Archive;
using AkkaRaft.Hosting.Starting;
using AkkaRaft.Hosting.Stopping;
using AkkaRaft.Model;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Health;

/// <summary>The health checks of a node, which each call of <c>WithRaft</c> adds.</summary>
/// <remarks>
/// Applications print descriptions to anonymous callers. So a description never quotes an exception, a row, a key or a
/// timer's name, nor a text of the status that may do so. It says where an operator finds them.
/// </remarks>
internal static class NodeChecks
{
    // A node that does not respond for this long is neither ready nor live.
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static void Add(AkkaConfigurationBuilder akka, string group, DeclaredGroup declared,
        IReadOnlyList<DeclaredGroup> all)
    {
        Add("live", new NodeCheck(declared, WhyNotLive));
        Add("ready", new NodeCheck(declared, (node, cancellation) =>
            Readiness.WhyNot(node, all.Select(other => other.Node).OfType<RaftGroup>(), cancellation))
        {
            EndsWithHost = true,
        });
        // Faults of the state machine, and stuck timers or outbox messages ("actions"). These two only report Degraded,
        // because neither a restart nor less traffic would help.
        Add("state", new NodeCheck(declared, WhyStateIsUnhealthy), HealthStatus.Degraded);
        Add("actions", new NodeCheck(declared, WhyOperatorIsNeeded), HealthStatus.Degraded);
        // All nodes hold the same state, and would leave the load balancer together when their heaps or disks fill.
        Add("node", new NodeCheck(declared, WhatTroubles), HealthStatus.Degraded);

        void Add(string kind, NodeCheck check, HealthStatus onFailure = HealthStatus.Unhealthy) =>
            akka.WithHealthCheck($"raft-{group}-{kind}", check, onFailure, ["raft", kind], Timeout);
    }

    /// <summary>Adds the check that is Degraded on a leader whose log archive lags.</summary>
    public static void AddArchive(AkkaConfigurationBuilder akka, DeclaredGroup declared) => akka.WithHealthCheck(
        $"raft-{declared.Declaration!.Group}-archive",
        new NodeCheck(declared, (node, _) => Task.FromResult(WhyArchiveLags(node, declared.Declaration.Archiver))),
        HealthStatus.Degraded, ["raft", "archive"], Timeout);

    /// <summary>Fails if the node has failed permanently, does not respond, or has a hung state machine.</summary>
    static async Task<string?> WhyNotLive(RaftGroup? node, CancellationToken cancellationToken)
    {
        if (node is null) return null;   // the host is about to start it
        await node.GetProgress(cancellationToken).NoContext();
        if (node.WhenStopped.IsCompleted && (await node.WhenStopped.NoContext()).Cause is not null)
            return $"Node {node.Settings.NodeId} has stopped after a failure. Its log has the error.";
        return node.Liveness.WhyHung is null ? null
            : $"The state machine of node {node.Settings.NodeId} is stuck. Restart the process. The node's log and "
                + "akkaraft status name the code that does not return.";
    }

    static string? WhyArchiveLags(RaftGroup? node, LogArchiver? archiver) =>
        node is { WhenStopped.IsCompleted: false } && archiver is { Problem: not null }
            ? $"The log archive of group {node.Settings.GroupId} cannot restore the last {Phrase.Time(archiver.Lag)}. "
                + $"The log of node {node.Settings.NodeId} says why."
            : null;

    static async Task<string?> WhyOperatorIsNeeded(RaftGroup? node, CancellationToken cancellationToken) =>
        node is not null && (await node.GetProgress(cancellationToken).NoContext()).Status.Actions.Findings()
            .ToList() is [_, ..] all
            ? $"Group {node.Settings.GroupId}: {string.Join(' ', all.Select(found => found.Verdict))}"
            : null;

    static async Task<string?> WhatTroubles(RaftGroup? node, CancellationToken cancellationToken) =>
        node is not null && NodeTroubles.Of((await node.GetProgress(cancellationToken).NoContext()).Status)
            .ToList() is [_, ..] all
            ? $"Group {node.Settings.GroupId}: {string.Join(' ', all.Select(NodeTroubles.TextOf))}"
            : null;

    static async Task<string?> WhyStateIsUnhealthy(RaftGroup? node, CancellationToken cancellationToken)
    {
        if (node is null) return null;
        var status = (await node.GetProgress(cancellationToken).NoContext()).Status;
        var own = TroubleOf(status.Machine) is { } trouble
            ? $"Node {status.Node} of group {node.Settings.GroupId}: {trouble}"
            : null;
        if (status.StateCheck.Divergence is not { } found) return own;
        // Without its table, a divergence does not print the key of the row.
        return ($"In group {node.Settings.GroupId} {found with { Table = null }}. Run akkaraft explain, which says how "
            + $"to repair that. {own}").TrimEnd();
    }

    static string? TroubleOf(RaftMachineStatus machine) => machine switch
    {
        { Trouble: null } or { Condition: RaftMachineCondition.Diverged } => null,
        { Condition: RaftMachineCondition.Stalled } =>
            "its state machine is stuck. The node's log and akkaraft status name the code that does not return.",
        { HeldBuild: not null } => "its build is held. The node's log and akkaraft holds say why, and what to do.",
        _ => "its state machine needs attention. The node's log and akkaraft status say why, and what to do.",
    };
}

/// <summary>A health check that fails if its function returns a reason.</summary>
internal sealed class NodeCheck(DeclaredGroup declared, Func<RaftGroup?, CancellationToken, Task<string?>> whyNot)
    : IAkkaHealthCheck
{
    /// <summary>Whether the check also fails once the host has been asked to stop.</summary>
    public bool EndsWithHost { get; init; }

    [SuppressMessage("Design", "CA1031", Justification = "The host would make the error's text the description.")]
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context,
        CancellationToken cancellationToken)
    {
        try
        {
            var why = EndsWithHost && IsStopping(context) ? "The host is about to stop."
                : await whyNot(declared.Node, cancellationToken).NoContext();
            return why is null ? HealthCheckResult.Healthy()
                : new HealthCheckResult(context.Registration.FailureStatus, why);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return new HealthCheckResult(context.Registration.FailureStatus,
                "The check has failed. The host's log has the error.", error);
        }
    }

    static bool IsStopping(AkkaHealthCheckContext context) =>
        DependencyResolver.For(context.ActorSystem).Resolver.GetService(typeof(HostDrain)) is HostDrain
            { IsDraining: true };
}
