namespace AkkaRaft.Client;

/// <summary>Decides when the client of a <see cref="GroupProxy"/> sends its commands, and when they time out.</summary>
/// <remarks>
/// <para>
/// The order rule: a command runs only if its predecessor in the session can no longer run. That is so if the
/// predecessor is decided in the log, or is below the lowest unanswered number that the command carries. The command's
/// entry stores that number, so a late copy of the predecessor does not run either. By induction, no earlier command
/// runs after a later one, whatever is lost, delayed or retried.
/// </para>
/// <para>
/// The oldest unanswered command meets the rule at any leader, because it carries its own number as the lowest one. All
/// others travel in a batch that <see cref="ProposeBatch.IsOrdered"/>, which a leader takes only if the rule is
/// checked: by its evaluation, or by each replica of a deterministic group. So safety does not depend on this class. It
/// only keeps commands back that would be skipped.
/// </para>
/// </remarks>
internal sealed class CommandOrder(TimeSpan timeout, ClientSession session, LeaderView view, OpenOperations open)
{
    /// <summary>The waiting commands, from the oldest, that are worth sending now.</summary>
    public IEnumerable<CommandOrQuery> Sendable(WaitingOperations waiting, TimeSpan now)
    {
        // After a refusal or a timeout, one command probes the leader. If it failed too, all others would be skipped.
        // A large command is admitted only after its download, so its successors would arrive before it.
        var pipelines = view.KeepsOrder && session.IsPredecessorDecided && !open.HasLarge;
        var oldest = waiting.Oldest!;
        // A command that has come back would come back again, until those before it have ended.
        if (!session.IsFirstInLine(oldest) && (!pipelines || oldest.IsInSession)) yield break;
        foreach (var command in waiting.Values)
        {
            // The deadline itself moves only when it is due, because it orders the queue of deadlines.
            if (LaterDeadline(command, now) is { } deadline) command.AnswerBefore(deadline, now);
            yield return command;
            if (!pipelines) yield break;
        }
    }

    /// <summary>
    /// A command's timeout restarts whenever the group decides one of the session's commands. Otherwise a burst of
    /// commands would fail only because it takes longer than one timeout.
    /// </summary>
    /// <returns>Null if its deadline stands.</returns>
    public TimeSpan? LaterDeadline(CommandOrQuery operation, TimeSpan now) =>
        operation.IsCommand && session.DecidedAt + timeout is var deadline
        && deadline > operation.Deadline && deadline > now ? deadline : null;
}
