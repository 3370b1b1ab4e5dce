using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Builds the proposals and replies of client sessions (thesis 6.3).</summary>
internal static class SessionReplies
{
    public static SessionRequest ProposalOf(SessionCall call, BatchSession? session,
        RaftSettings settings) => call.Action == SessionAction.Open
        ? new OpenSession(LimitsOf(settings))
        : new KeepSession(session!.Value.Id, session.Value.LowestUnanswered, call.Action == SessionAction.Close);

    public static ClientReply Opened(long requestId, LogIndex session, SessionLimits limits) =>
        new(requestId, ClientOutcome.Ok, session, null, null)
            { Session = new SessionGrant(limits.Timeout, limits.MaxResults) };

    /// <summary>The reply to a command whose handler threw.</summary>
    public static ClientReply Failed(long requestId, LogIndex index, CommandFailure failure) => new(requestId,
        failure.Effect == FailureEffect.RolledBack ? ClientOutcome.Rejected : ClientOutcome.SessionExpired, index, null,
        $"The command's handler threw {failure.Type}: {failure.Message}") { Failure = failure };

    /// <summary>The error for a committed entry that the session rules did not apply; otherwise null.</summary>
    public static (ClientOutcome Outcome, string Error)? Refusal(EntryResult result) => result.Verdict switch
    {
        EntryVerdict.SessionExpired => (ClientOutcome.SessionExpired,
            $"The session is not known at entry {result.Entry}: it was closed, or the time in the log moved by "
            + "akka.raft.sessions.timeout since its last entry. This copy of the command was not applied."),
        EntryVerdict.Answered => (ClientOutcome.Unknown,
            $"Entry {result.Entry} is a copy of a command whose client does not wait for it any more. This copy was "
            + "not applied; what became of others is forgotten."),
        EntryVerdict.BeyondLimit => (ClientOutcome.Overloaded,
            "The session has as many unanswered commands as akka.raft.sessions.max-results allowed when it was "
            + $"opened. Entry {result.Entry} was not applied. Try again when some have been answered."),
        EntryVerdict.OutOfTurn => (ClientOutcome.Overloaded,
            $"Entry {result.Entry} was not applied, because the command before it may still run. Send it again."),
        EntryVerdict.TooManySessions => (ClientOutcome.Overloaded,
            "There are as many sessions as akka.raft.sessions.max-sessions allows. None was opened, and nothing was "
            + "applied. Close clients that are not used, wait until those of dead ones expire, or raise the setting "
            + "on all nodes."),
        _ => null,
    };

    // The log's time is in whole milliseconds.
    static SessionLimits LimitsOf(RaftSettings settings) => new(
        TimeSpan.FromMilliseconds(Math.Ceiling(settings.SessionTimeout.TotalMilliseconds)), settings.MaxSessions,
        settings.MaxSessionResults,
        settings.MaxSessionResultBytes);
}
