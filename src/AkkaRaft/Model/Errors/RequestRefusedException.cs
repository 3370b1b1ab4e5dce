namespace AkkaRaft;

/// <summary>
/// A handler throws this to refuse a command or query, and the caller catches it with the same message:
/// <c>throw new RequestRefusedException("Insufficient funds.")</c>. The command is rolled back. Unlike any other
/// exception it is not logged or counted as a failure, and ASP.NET Core answers 422 with its message.
/// </summary>
/// <remarks>
/// State in fields cannot be rolled back. So a command handler of such a machine stops its node with this exception as
/// with any other, unless <c>akka.raft.on-handler-error</c> is <c>fail-command</c>. Then what it changed before stays,
/// and the outcome is <see cref="RaftOutcome.Unknown"/>.
/// </remarks>
public sealed class RequestRefusedException : CommandFailedException
{
    /// <summary>How a <see cref="CommandFailure"/> names this type. It is stored in logs and snapshots.</summary>
    internal const string TypeName = "AkkaRaft.RequestRefusedException";

    /// <summary>Makes the exception.</summary>
    /// <param name="message">Why, in words that the application's users may see. They get 500 characters of it.</param>
    /// <param name="cause">It does not reach the caller.</param>
    public RequestRefusedException(string message, Exception? cause = null)
        : this(RaftOutcome.NotApplied, message, LogIndex.Zero, cause)
    {
    }

    internal RequestRefusedException(RaftOutcome outcome, string message, LogIndex index, Exception? cause = null)
        : base(outcome, message, index, TypeName, message, cause)
    {
    }
}
