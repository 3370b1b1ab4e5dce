namespace AkkaRaft;

/// <summary>
/// An idempotency key that a user has chosen. Pass it whole to
/// <see cref="IdempotentCommands.WithIdempotencyKey(object, RequestKey?, string?, string?)"/>, so that two users who
/// choose the same key do not get each other's results.
/// </summary>
/// <param name="Value">The key, as the user has sent it.</param>
/// <param name="User">
/// The id of the user. It is null for an anonymous caller, and empty for a signed-in user without an id.
/// </param>
public sealed record RequestKey(string Value, string? User)
{
    /// <summary>The key without its user. Text that imitates the hash of a user is escaped.</summary>
    public string Value { get; init => field = UserTags.Escape(value); } = UserTags.Escape(Value);

    /// <summary>The key with its user, so that a key which is derived from this text is the user's own too.</summary>
    /// <remarks>The user is a hash that is valid in a header. <c>WithIdempotencyKey</c> takes it out again.</remarks>
    public override string ToString() => User is null ? Value : Value + UserTags.Of(User);
}
