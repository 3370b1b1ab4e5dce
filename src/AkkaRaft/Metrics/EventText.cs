using AkkaRaft.Events;
using AkkaRaft.Storage;

namespace AkkaRaft.Metrics;

/// <summary>Describes a node's event in one sentence, for its activity log.</summary>
internal static class EventText
{
    /// <summary>The event's kind and sentence; null for an event that a later one describes better.</summary>
    public static (RaftHappeningKind Kind, string Text)? Of(RaftEvent @event)
    {
        var me = $"Node {@event.Node}";
        return @event switch
        {
            RoleChanged { To: RaftRole.PreCandidate } stands =>
                (RaftHappeningKind.Election, $"{me} asks for votes: {stands.Reason}."),
            RoleChanged { To: RaftRole.Stopping } stops => (RaftHappeningKind.Node, $"{me} stops: {stops.Reason}."),
            RoleChanged { From: RaftRole.Leader } ends =>
                (RaftHappeningKind.Election, $"{me} does not lead any more: {ends.Reason}."),
            LeaderChanged { Leader: { } leader } found => (RaftHappeningKind.Election, leader == @event.Node
                ? $"{me} leads in term {found.Term}."
                : $"{me} follows node {leader} in term {found.Term}."),
            ConfigurationChanged { Configuration: var members } =>
                (RaftHappeningKind.Member, $"Members since index {members.Index}: {members}."),
            NodeRemoved => (RaftHappeningKind.Member, $"{me} is no longer a member."),
            SnapshotTaken taken => (RaftHappeningKind.Snapshot,
                $"{me} took a snapshot of {taken.Bytes} bytes, up to index {taken.Last.Index}, in "
                + $"{Phrase.Time(taken.Took)}."),
            SnapshotInstalled got => (RaftHappeningKind.Snapshot,
                $"{me} got a snapshot of {got.Bytes} bytes, up to index {got.Last.Index}"
                + $"{(got.From is { } from ? $", from node {from}" : "")}."),
            SnapshotFailed failed => (RaftHappeningKind.Snapshot,
                $"{me} has no snapshot up to index {failed.Last.Index}: {Cause(failed.What, failed.Cause)}."),
            CommandFailed failed => (RaftHappeningKind.Request, $"{me} failed command {failed.CommandType} at index "
                + $"{failed.Entry.Index}: its handler threw {failed.Cause.GetType().Name}."),
            DivergenceChanged { Divergence: var found } => (RaftHappeningKind.Node,
                $"{me} learns that {found?.ToString() ?? "the replicas are equal again"}."),
            JournalFailed failed =>
                (RaftHappeningKind.Disk, $"{me} cannot use its storage: {Cause(failed.What, failed.Cause)}."),
            PeerUnreachable lost => (RaftHappeningKind.Peer,
                $"{me} has not heard node {lost.Peer}, at {lost.Address}, for {Phrase.Time(lost.Silence)}."),
            PeerReachable heard => (RaftHappeningKind.Peer, $"{me} hears node {heard.Peer}, at {heard.Address}."),
            NodeReady ready => (RaftHappeningKind.Node, $"{me} has read its journals, up to index "
                + $"{ready.LastEntry.Index} and term {ready.Term}."),
            NodeStopped { Cause: null } => (RaftHappeningKind.Node, $"{me} has stopped, as it was asked to."),
            NodeStopped { Cause: { } cause } =>
                (RaftHappeningKind.Node, $"{me} has stopped: {cause.Message.TrimEnd('.')}."),
            _ => null,
        };
    }

    public static string Of(ClientOutcome outcome, long commands)
    {
        var many = commands == 1 ? "1 command" : string.Create(CultureInfo.InvariantCulture, $"{commands} commands");
        var were = commands == 1 ? "was" : "were";
        return outcome switch
        {
            ClientOutcome.Unknown =>
                $"{many} {were} pending when the node lost leadership: outcome unknown.",
            ClientOutcome.Overloaded => $"{many} {were} refused: too many waited.",
            ClientOutcome.NotAgreed => $"{many} {were} refused: some members must be updated first.",
            _ => $"{many} {were} refused: too large, unreadable, or without a handler.",
        };
    }

    static string Cause(string what, Exception? cause) =>
        (cause is null ? what : StorageFailure.Describe(what, cause)).TrimEnd('.');
}
