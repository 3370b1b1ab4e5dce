namespace AkkaRaft;

/// <summary>
/// The client is closed, or its actor system ends. Definitely not applied. Operations that were in flight then, and may
/// be applied, end with <see cref="OutcomeUnknownException"/>.
/// </summary>
public sealed class ClientClosedException : ObjectDisposedException, IRaftFailure
{
    readonly string _message;

    /// <summary>Makes the exception.</summary>
    public ClientClosedException(string message, Exception? cause = null) : base(message, cause) => _message = message;

    /// <inheritdoc />
    public override string Message => _message;

    /// <inheritdoc />
    public RaftOutcome Outcome => RaftOutcome.NotApplied;

    /// <inheritdoc />
    public bool IsSurelyNotApplied => true;
}
