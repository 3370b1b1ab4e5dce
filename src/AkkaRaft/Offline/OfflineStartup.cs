using AkkaRaft.Node;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>The result of a dry run of a node's <see cref="Startup"/>: its state, and the writes still due.</summary>
/// <param name="Ready">The state after those writes.</param>
/// <param name="Restart">Where the log must restart to finish an interrupted snapshot installation, or null.</param>
/// <param name="Repair">The repair that corrupt data needs, or null.</param>
internal sealed record OfflineStartup(StartupStep.Ready Ready, EntryId? Restart, RepairPlan? Repair)
{
    /// <summary>Simulates a start without writing. Returns null if the stores hold no node.</summary>
    public static OfflineStartup? Run(RaftSettings settings, OfflineStores stores, OfflineContents contents,
        RaftSetup setup)
    {
        var startup =
            new Startup(settings, "", stores.DataPath, stores.HasSnapshots, setup.Entropy) { IsOffline = true };
        // A recorded loss stops a node, but must not stop an inspection.
        startup.On(contents.Term with { Lost = null });
        startup.On(contents.Log);
        startup.On(contents.Snapshots);
        if (contents.Unreadable is { } unreadable) startup.On(unreadable);
        var step = startup.On(new MachineStarted([], [], []) { TakesSnapshots = stores.HasSnapshots });
        EntryId? restart = null;
        while (true)
        {
            switch (step)
            {
                case StartupStep.RestartTheLog { Base: var logBase }:
                    restart = logBase;
                    step = startup.On(new EntriesPersisted(0, logBase));
                    break;
                case StartupStep.RestoreTheMachine { Snapshot: var snapshot }:
                    step = startup.On(new SnapshotRestored(snapshot.Last));
                    break;
                case StartupStep.Rewrite { Plan: var plan }:
                    return Run(settings, stores, After(plan, contents), setup) is { } repaired
                        ? repaired with { Repair = plan }
                        : null;
                default:
                    return step is StartupStep.Ready ready ? new OfflineStartup(ready, restart, null) : null;
            }
        }
    }

    /// <summary>What the stores will hold after the repair.</summary>
    static OfflineContents After(RepairPlan plan, OfflineContents before)
    {
        var term = before.Term with { Floor = plan.Floor, HasOneCopy = false, IsLogOutdated = false };
        return plan.Log is not { } log ? before with { Term = term } : new OfflineContents(term,
            new LogJournalRecovered(term.Identity!.Storage, log.Entries) { Base = log.Base },
            new SnapshotsRecovered(plan.Snapshot), null);
    }
}
