using System.CommandLine;
using Akka.Configuration;
using AkkaRaft.Coordination;
using AkkaRaft.Dashboard;

namespace AkkaRaft.Tool;

/// <summary>Shared defaults and checks of the commands for a <see cref="CoordinationMachine"/> group.</summary>
internal static class CoordinationGroup
{
    /// <summary>The timeout for finding the leader, and for one reply.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    const int BasePort = 4250;

    /// <summary>Default settings. Group and payload size match <c>WithRaftCoordination</c>.</summary>
    static readonly string Defaults = $"""
        cluster-id = coordination
        group = coordination
        members = ["{PeerList.Parse(["1"], BasePort)[0]}"]
        max-payload-size = 4MiB
        """;

    /// <summary>The dashboard's table of lock holders. The leases of Akka.NET are locks too.</summary>
    public static RaftDashboardTable Holders { get; } = new("Locks and leases", ["Name", "Owner", "Fencing token"],
        (client, cancellation) => new RaftLocks(client).ListHolders(cancellation)
            .Select(holder => new[] { holder.Name, holder.Owner, $"{holder.FencingToken}" }));

    /// <summary><c>serve</c>, <c>kv</c>, <c>lock</c> and <c>locks</c>; none in an application's own program.</summary>
    public static IEnumerable<Command> Commands(OperatorProgram app)
    {
        if (!app.ServesAnyGroup) return [];
        app = app with { BasePort = BasePort, Defaults = ConfigurationFactory.ParseString(Defaults) };
        return [new ServeCommand(app).Create(), KeyCommands.Create(app), LockCommand.Create(app),
            LocksCommand.Create(app)];
    }

    /// <summary>Runs a command if the group has the right state machine, and turns errors into exit codes.</summary>
    public static Task<int> Run(OperatorProgram app, ClientOptions target, Func<RaftClient, Task<int>> run) =>
        ReplicaCommands.Run(app, target, async (client, _) =>
        {
            try
            {
                // A read comes first: another machine might have a command with the same type name as one of ours.
                using var locks = new RaftLocks(client);
                await locks.GetHolder(app.Name);
            }
            catch (QueryFailedException refused) when (!refused.AwaitsUpgrade)
            {
                StderrLogger.Say(
                    $"The group {target.Group} of cluster {target.Cluster} is not a coordination group: it "
                    + "does not answer the queries of CoordinationMachine. Nothing was changed. Use --cluster, --group "
                    + $"and --peers to name a group of {app.Name} serve or of WithRaftCoordination.");
                if (target.Log == Akka.Event.LogLevel.DebugLevel) StderrLogger.Say(refused.Message);
                return ExitCodes.NotApplied;
            }

            return await run(client);
        });
}
