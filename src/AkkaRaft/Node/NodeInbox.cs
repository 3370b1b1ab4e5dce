using Akka.Actor;
using Akka.Remote;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>Passes each message of a running node to its handler. They are grouped by their origin.</summary>
/// <remarks>Each method returns false for a message that is not of its group.</remarks>
internal sealed class NodeInbox(NodeContext context, NodeParts parts)
{
    /// <returns>False if no part takes it, for example because it comes from a child that was replaced.</returns>
    public bool TryHandle(object message, IActorRef sender) =>
        FromClient(message, sender)
        || FromPeer(message, sender)
        || (sender.Equals(context.Children.Machine) && FromMachine(message, sender))
        || (context.Children.IsStorage(sender) && FromStorage(message, sender))
        || ForLeadership(message, sender)
        || FromOperator(message, sender)
        || FromOwnProcess(message);

    bool FromClient(object message, IActorRef sender)
    {
        switch (message)
        {
            case QueryBatch { Canceled: [_, ..] canceled }:
                parts.Reads.Cancel(sender, canceled);
                return true;
            // A ProposeBatch or a QueryBatch. Its requests wait for the Flush that the end of this turn schedules.
            case IClientBatch batch:
                parts.Clients.OnRequests(batch, sender, isTransferring: parts.Transfers.HoldsRequests);
                return true;
            case Flush:
                parts.Turn.Flush();
                return true;
            case WhoLeadsRequest:
                parts.LeaderHints.OnWhoLeads(sender);
                return true;
            case WatchCheck:
                parts.Watches.OnCheck(sender);
                return true;
            case ChangesRequest request:
                parts.FeedReaders.OnRequest(request, sender);
                return true;
            case Piece piece:
                parts.Admission.OnPiece(piece, sender);
                return true;
            case PieceRequest request:
                parts.Clients.OnPieceRequest(request, sender);
                return true;
            case ActorIdentity { MessageId: string probe } when ClientConnections.IsProbe(probe):
                parts.Reads.OnAcknowledged(probe);
                return true;
            default:
                return false;
        }
    }

    bool FromPeer(object message, IActorRef sender)
    {
        switch (message)
        {
            // One of Raft's own messages, such as AppendEntries or a vote.
            case PeerMessage peer:
                parts.PeerTraffic.Receive(peer.Header, peer.Message);
                return true;
            case ActorIdentity answer:
                return parts.Peers.OnProbeAnswered(answer.MessageId);
            case JoinProbe probe:
                parts.AutoJoin.OnProbe(probe);
                return true;
            case StatusReply reply:
                parts.CutOffWatch.OnStatus(reply.Status);
                return true;
            case ClockRequest request:
                parts.Clocks.OnRequest(request, sender);
                return true;
            case ClockReply reply:
                parts.Clocks.OnReply(reply);
                parts.Leadership?.Actions.Wake();
                return true;
            case OutcomeRequest request:
                parts.Deterministic.OnRequest(request);
                return true;
            case OutcomeReply reply:
                parts.Deterministic.OnReply(reply);
                return true;
            case DigestRequest request:
                parts.Digests.OnRequest(request.Range, sender);
                return true;
            case VerifyRequest { RequestId: 0 }:
                parts.CheckSchedule.OnWantedByFollower();
                return true;
            case AttemptSurvived survived:
                parts.SurvivedAttempts.OnReport(survived.Message);
                return true;
            case ReadersWaiting:
                parts.FeedReaders.OnWaitingAtFollower();
                parts.Leadership?.Actions.Wake();
                return true;
            case ArchiveProgress progress:
                parts.Archive.OnProgress(progress.Last);
                return true;
            case BackupReply reply:
                parts.Resync.OnReply(reply);
                return true;
            case BackupChunk chunk:
                parts.Resync.OnChunk(chunk);
                return true;
            // The answer to a LeadRequest, which is repeated whatever it was.
            case TransferReply:
                return true;
            default:
                return false;
        }
    }

    bool FromMachine(object message, IActorRef machine)
    {
        switch (message)
        {
            // These wait in one queue, until NodeTurn.ReleaseMachineOutput.
            case EntriesApplied or QueriesAnswered or WriteSnapshot:
                parts.Output.Add(message);
                return true;
            case SnapshotRestored restored:
                parts.Turn.OnRestored(restored);
                return true;
            case SnapshotNotCaptured failed:
                parts.Snapshots.OnNotCaptured(failed);
                return true;
            case IndexReport report:
                parts.Indexes.OnReport(report);
                return true;
            case TrialEnded:
                parts.Standby.OnTrialEnded(machine);
                return true;
            default:
                return false;
        }
    }

    bool FromStorage(object message, IActorRef store)
    {
        switch (message)
        {
            case Written written:
                parts.Storage.OnWritten(written);
                return true;
            case HistoryKept kept:
                parts.History.OnKept(kept);
                return true;
            case AttemptsStored stored:
                parts.AutoJoin.OnStored(stored);
                return true;
            case SnapshotChunkRead read:
                parts.Snapshots.OnChunkRead(read);
                return true;
            case SnapshotWarning warning:
                parts.Snapshots.OnWarning(warning);
                return true;
            case CompactionFailed failed:
                parts.Snapshots.OnCompactionFailed(failed);
                return true;
            case StorePurged purged:
                parts.Purge.OnStorePurged(purged, store);
                return true;
            case BackupChunkRead read:
                parts.Backups.OnChunkRead(read);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Without a leadership, an answer is late and is dropped here, and a request is refused.</summary>
    /// <remarks>
    /// The machine's answer to one leadership cannot reach the next. The machine works in order, and the next
    /// leadership begins only when it has applied a later entry.
    /// </remarks>
    bool ForLeadership(object message, IActorRef sender)
    {
        var leadership = parts.Leadership;
        switch (message)
        {
            case BatchEvaluated evaluated when sender.Equals(context.Children.Machine):
                leadership?.Writes.Evaluated.OnEvaluated(evaluated);
                return true;
            case MigrationEvaluated evaluated:
                context.Machine.OnMigrationEvaluated(sender);
                leadership?.Migration.OnEvaluated(evaluated);
                return true;
            case DigestReply digest:
                leadership?.Checks.OnDigest(digest);
                return true;
            case AttemptEnded ended:
                leadership?.Actions.OnAttemptEnded(ended);
                return true;
            case ActionsDue:
                leadership?.Actions.OnDue();
                return true;
            // The turn that follows is all that they ask for.
            case IndexPauseEnded or EventsArrived:
                return true;
            case VerifyRequest request when leadership is not null:
                leadership.Checks.OnRequest(request, sender);
                return true;
            case ActionsRequest request when leadership is not null:
                leadership.ActionRequests.OnRequest(request, sender);
                return true;
            case VerifyRequest or ActionsRequest:
                sender.Tell(((IRefusable)message).Refuse(context.Id, parts.LeaderHints.Current, ""));
                return true;
            default:
                return false;
        }
    }

    bool FromOperator(object message, IActorRef sender)
    {
        switch (message)
        {
            case MembershipRequest request:
                parts.Membership.OnRequest(request, sender);
                return true;
            case TransferRequest request:
                parts.Transfers.OnRequest(request, sender);
                return true;
            case BackupRequest request:
                parts.Backups.OnRequest(request, sender);
                return true;
            case BackupChunkRequest request:
                parts.Backups.OnRequest(request, sender);
                return true;
            case PurgeRequest request:
                parts.Purge.OnRequest(request, sender);
                return true;
            case ResyncRequest request:
                parts.Resync.OnRequest(request, sender);
                return true;
            default:
                return false;
        }
    }

    bool FromOwnProcess(object message)
    {
        switch (message)
        {
            case ProcessGone gone:
                parts.LeaderWatch.OnGone(gone);
                return true;
            case Discovered found:
                parts.AutoJoin.OnDiscovered(found.Addresses);
                return true;
            case AssociationEvent lost:
                parts.Reads.OnDisconnected(lost.RemoteAddress);
                return true;
            case QuarantinedEvent quarantined:
                parts.Reads.OnDisconnected(quarantined.Address);
                return true;
            case DigestMade { IsOfReplay: true } made:
                parts.Deterministic.OnDigestOfReplay(made.Digest);
                return true;
            case DigestMade made:
                parts.Digests.OnMade(made);
                return true;
            case ReadCommitted read:
                parts.Archive.OnRead(read);
                return true;
            case SegmentStored stored:
                parts.Archive.OnStored(stored.Last);
                return true;
            case StopNode { MayTransfer: true } when parts.Transfers.LeadsOthers:
                parts.Transfers.OnTransferBeforeStop(done: null);
                return true;
            case TransferBeforeStop transfer when parts.Transfers.LeadsOthers:
                parts.Transfers.OnTransferBeforeStop(transfer.Done);
                return true;
            case TransferOverdue:
                parts.Transfers.EndTransferBeforeStop();
                return true;
            default:
                return false;
        }
    }
}
