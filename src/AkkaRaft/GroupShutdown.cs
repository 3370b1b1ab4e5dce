using Akka;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using AkkaRaft.Transport;

namespace AkkaRaft;

/// <summary>
/// A node's part in CoordinatedShutdown. It gives up its leadership first and stops last, after all actors below
/// <c>/user</c>: shards, singletons and other actors of the application may write while they stop.
/// </summary>
internal sealed class GroupShutdown : UntypedActor
{
    readonly RaftGroup _group;

    public GroupShutdown(RaftGroup group) => _group = group;

    public static void Register(ExtendedActorSystem system, RaftGroup group)
    {
        var (shutdown, name) = (CoordinatedShutdown.Get(system), NodePath.GroupName(group.Settings.GroupId));
        // Transfer early, so that another node leads while the application answers its last requests.
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, $"hand-over-{name}", () => Transfer(group));
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, $"stop-{name}", async () =>
        {
            if (!system.Settings.CoordinatedShutdownTerminateActorSystem)
            {
                await group.Stop().NoContext();
                await group.Backups.NoContext(ConfigureAwaitOptions.SuppressThrowing);
                return Done.Instance;
            }

            var hook = system.SystemActorOf(Props.Create(typeof(GroupShutdown), group).WithDeploy(Deploy.Local),
                $"stop-{name}");
            system.SystemGuardian.Tell(RegisterTerminationHook.Instance, hook);
            // The node may have been elected again since, and remoting ends together with it.
            return await Transfer(group).NoContext();
        });
    }

    protected override void OnReceive(object message)
    {
        // The guardian waits until this actor has stopped.
        if (message is TerminationHook) StopGroup().PipeTo(Self);
        else if (message is RaftNodeStopped) Context.Stop(Self);
        else Unhandled(message);
    }

    async Task<RaftNodeStopped> StopGroup()
    {
        var stopped = await _group.StopWithoutTransfer().NoContext();
        await _group.Backups.NoContext(ConfigureAwaitOptions.SuppressThrowing);
        return stopped;
    }

    static async Task<Done> Transfer(RaftGroup group)
    {
        await group.TransferBeforeStop().NoContext();
        return Done.Instance;
    }
}
