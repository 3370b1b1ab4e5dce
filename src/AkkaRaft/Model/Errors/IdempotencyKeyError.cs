namespace AkkaRaft;

/// <summary>Why a command was rejected for its idempotency key.</summary>
public enum IdempotencyKeyError
{
    /// <summary>The key is blank or too long.</summary>
    Invalid,

    /// <summary>The key was used before with another command, which was applied.</summary>
    Reused,

    /// <summary>The group's state machine is not a <c>TransactionalStateMachine</c>, and cannot store keys.</summary>
    Unsupported,
}
