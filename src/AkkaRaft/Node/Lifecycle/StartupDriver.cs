using Akka.Actor;
using Akka.Event;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Executes the steps of a <see cref="Startup"/> by sending requests to the node's children.</summary>
internal static class StartupDriver
{
    /// <returns>The next step. Ready, Retry and Reopen change the node's state, and are left to the caller.</returns>
    /// <exception cref="RaftNodeException">The node refuses to start.</exception>
    public static StartupStep Advance(NodeContext context, Startup startup, object answer)
    {
        if (answer is MachineStarted machine) context.Machine.Validate(machine);
        if (answer is SnapshotRestored restored)
        {
            (context.Machine.Check, context.Machine.Actions) = (restored.Check, restored.Actions);
            context.Projections.Stored = restored.Projections;
        }

        var (step, children) = (startup.On(answer), context.Children);
        switch (step)
        {
            case StartupStep.InitializeLog mark:
                children.LogJournal.Tell(new CreateLog(mark.Storage));
                break;
            case StartupStep.RestartTheLog restart:
                context.Log.Warning("node {0}: its log ends before its snapshot, which came from a leader shortly "
                    + "before a crash; the log continues after {1}", context.Id, restart.Base);
                children.LogJournal.Tell(new Write(new RestartLog(0, restart.Base)));
                children.LogJournal.Tell(new Write(new CompactLog(restart.Base)));
                break;
            case StartupStep.RestoreTheMachine restore:
                context.Machine.Restore(restore.Snapshot, isFromLeader: false);
                break;
            case StartupStep.RecordLoss loss:
                children.TermJournal.Tell(new StoreLoss(loss.Lost));
                break;
            case StartupStep.Store store:
                children.TermJournal.Tell(new StoreIdentity(store.Identity));
                break;
            case StartupStep.Rewrite rewrite:
                if (rewrite.Request is RewriteTerm) context.Repairs.Begin(rewrite.Plan);
                children.Of(rewrite.Where).Tell(rewrite.Request);
                break;
        }

        return step;
    }
}
