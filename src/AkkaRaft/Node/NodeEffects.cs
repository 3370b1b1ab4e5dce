namespace AkkaRaft.Node;

/// <summary>Carries out what the core wants done after a step, in order.</summary>
/// <remarks>All of this runs inside the step, so an input that a part passes to the core is queued.</remarks>
internal sealed class NodeEffects(NodeParts parts) : IEffectExecutor
{
    public void Execute(Input input, IReadOnlyList<Effect> effects)
    {
        parts.Telemetry.OnStepped(input, effects);
        parts.Quiescence.OnStepped();
        // The step's messages must go to the members that it has decided on.
        parts.History.FollowConfiguration();
        parts.Placement.Balancing.OnInput(input);

        for (var i = 0; i < effects.Count; i++) Execute(effects[i]);

        parts.Telemetry.ReportConfiguration();
        // Another node may be able to serve.
        if (parts.Transfers is { LeadsOthers: true, JournalFault: null }) parts.Snapshots.ExitIfTablesAreStuck();
    }

    void Execute(Effect effect)
    {
        switch (effect)
        {
            // A write is appended. For transactions this calls EvaluatedWrites.OnAppended.
            case BatchAppended:
                parts.Proposals.OnBatchAppended();
                break;
            // The same for an entry that is not evaluated, as in LoggedWrites.
            case ProposalAppended appended:
                parts.Proposals.OnAppended(appended);
                break;
            case ProposalRefused refused:
                parts.Proposals.OnRefused(refused);
                break;

            // It is stored, replicated and committed.
            case AppendToLog append:
                parts.Storage.Append(append);
                break;
            case Send send:
                parts.PeerTraffic.Send(send.To, send.Message);
                break;
            case ApplyCommitted committed:
                parts.Apply.SendToMachine(parts.Writes.Annotate(committed.Entries));
                break;

            // A read. Those of clients have positive ids.
            case ReadReady { ReadId: > 0 } ready:
                parts.Reads.OnReady(ready.ReadId);
                break;
            case ReadRefused { ReadId: > 0 } refused:
                parts.Reads.OnRefused(refused);
                break;
            case ReadReady ready:
                parts.OwnRequests.OnEnded(ready.ReadId, ready);
                break;
            case ReadRefused refused:
                parts.OwnRequests.OnEnded(refused.ReadId, refused);
                break;

            // An election. A new leader begins its Leadership later, in NodeTurn.OnApplied.
            case PersistTerm persist:
                parts.Storage.Persist(persist);
                break;
            case RoleChange changed:
                parts.LeaderHints.OnRoleChanged(changed);
                if (changed is { From: RaftRole.Leader, To: not RaftRole.Leader }) parts.EndLeadership(changed.Reason);
                break;
            case LeaderChange changed:
                parts.LeaderHints.OnLeaderChanged(changed);
                break;
            case TransferEnded ended:
                parts.Transfers.OnEnded(ended);
                break;
            case MembershipEnded ended:
                parts.Membership.OnEnded(ended);
                break;

            // Snapshots and repairs.
            case TakeSnapshot or RestoreMachine or RenewMachine or RetainSnapshots:
            case SendSnapshotChunk or BeginReceiving or StoreSnapshotChunk or AbandonReceiving:
                parts.Snapshots.Execute(effect);
                break;
            case SnapshotRequestEnded ended:
                parts.OwnRequests.OnEnded(ended.RequestId, ended);
                break;
            case CompactLog compact:
                parts.Storage.Compact(compact);
                break;
            case RestartLog restart:
                parts.Storage.Restart(restart);
                break;
            case PersistFloor floor:
                parts.Storage.Persist(floor);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(effect), effect, "The node does not know this effect.");
        }
    }
}
