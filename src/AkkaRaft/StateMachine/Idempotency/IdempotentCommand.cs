using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Newtonsoft.Json;

namespace AkkaRaft;

/// <summary>
/// A command with an idempotency key, as <see cref="IdempotentCommands.WithIdempotencyKey(object, string?, string?)"/>
/// returns it. The handler gets only the command.
/// </summary>
public class IdempotentCommand : IPortableData
{
    const int MaxKeyLength = 255;

    internal IdempotentCommand(object command, string key, string? scope) =>
        (Command, Key, Scope) = command is not IdempotentCommand ? (command, key, scope)
            : throw new ArgumentException("The command already has an idempotency key.", nameof(command));

    /// <summary>The command.</summary>
    [field: JsonProperty(TypeNameHandling = TypeNameHandling.All)]
    public object Command { get; }

    /// <summary>The key, as the caller gave it.</summary>
    public string Key { get; }

    /// <summary>Whom the key belongs to; null if it is unique in the whole group.</summary>
    public string? Scope { get; }

    /// <summary>What a repeat is compared by; null if it is compared by the command's values.</summary>
    public string? Fingerprint { get; internal init; }

    /// <summary>The <see cref="RequestKey.User"/> or its tag, unless the key has a scope.</summary>
    internal string? User { get; init; }

    /// <summary>What is sent and stored in place of the user: see <see cref="KeyOwners"/>.</summary>
    internal ulong Owner => User is null ? KeyOwners.Nobody : KeyOwners.OfUser(HashWithKey(UserTags.Of(User)));

    /// <summary>Puts the key and the fingerprint before the serialized command.</summary>
    /// <exception cref="CommandRejectedException">The key is invalid.</exception>
    internal Payload Wrap(Payload command) => new IdempotentPayload(Digest(), command)
        // The key salts the hash, and the lowest bit keeps it from being 0.
        { Fingerprint = Fingerprint is null ? 0 : (ulong)HashWithKey(Fingerprint) | 1 }.ToPayload();

    /// <summary>
    /// What is sent and stored in place of scope and key. The hash is cryptographic, so that no caller can construct a
    /// key that collides with one of another scope.
    /// </summary>
    /// <exception cref="CommandRejectedException">The key is invalid.</exception>
    internal UInt128 Digest()
    {
        // Keys often come from outside, so this is a failure of the operation and not an argument error.
        if (Key.Length > MaxKeyLength || string.IsNullOrWhiteSpace(Key))
            throw new CommandRejectedException($"An idempotency key must have 1 to {MaxKeyLength} characters; this one "
                + $"{(Key.Length > MaxKeyLength ? $"has {Key.Length}" : "is blank")}. Nothing was sent. Use a new GUID "
                + "for each operation, or null for no key.") { KeyError = IdempotencyKeyError.Invalid };
        return HashWithKey(Scope);
    }

    UInt128 HashWithKey(string? suffix)
    {
        // The length separates the two. Code units are hashed, since UTF-8 would merge all unpaired surrogates.
        var text = $"{(char)Key.Length}{Key}{suffix}";
        var bytes = new byte[sizeof(char) * text.Length];
        for (var i = 0; i < text.Length; i++)
            BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(sizeof(char) * i), text[i]);
        return BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(bytes));
    }
}

/// <summary>Gives a command an idempotency key, which makes it safe to retry.</summary>
public static class IdempotentCommands
{
    /// <summary>
    /// Makes a command safe to propose again, from any process, such as after <see cref="OutcomeUnknownException"/>.
    /// It is applied once, and each repeat gets the first result. It needs a
    /// <see cref="TransactionalStateMachine"/>.
    /// </summary>
    /// <remarks>
    /// <para>The group remembers the key for <c>akka.raft.idempotency.retention</c>, by default 24 hours. A command
    /// that failed or was refused leaves no key, so its repeat runs again.</para>
    /// <para>A repeat must equal the first command: build it without new ids or the current time, or supply a
    /// fingerprint. Otherwise it fails with <see cref="CommandRejectedException"/>, whose
    /// <see cref="CommandRejectedException.KeyError"/> is set.</para>
    /// </remarks>
    /// <param name="command">The command.</param>
    /// <param name="key">1 to 255 characters that identify the operation, such as a GUID; null for no key.</param>
    /// <param name="scope">Whom the key belongs to, such as a user's id. Each scope has its own keys.</param>
    /// <returns>What to propose in place of the command.</returns>
    public static object WithIdempotencyKey(this object command, string? key, string? scope = null) =>
        command.WithIdempotencyKey(key, scope, fingerprint: null);

    /// <inheritdoc cref="WithIdempotencyKey(object, string?, string?)" />
    /// <typeparam name="TResult">The type of the command's result.</typeparam>
    public static IRaftCommand<TResult> WithIdempotencyKey<TResult>(this IRaftCommand<TResult> command, string? key,
        string? scope = null) => command.WithIdempotencyKey(key, scope, fingerprint: null);

    /// <summary>
    /// Like <see cref="WithIdempotencyKey(object, string?, string?)"/>, for a command whose values differ between
    /// attempts, such as by a new password salt. A repeat must have the same type and fingerprint.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="key">1 to 255 characters that identify the operation, such as a GUID; null for no key.</param>
    /// <param name="scope">Whom the key belongs to, such as a user's id; null if it is unique in the group.</param>
    /// <param name="fingerprint">Any text that is equal in all attempts, such as the new user's email address. Only its
    /// hash is sent. With null, the command's values are compared.</param>
    /// <returns>What to propose in place of the command.</returns>
    public static object WithIdempotencyKey(this object command, string? key, string? scope, string? fingerprint)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (key is null) return command;
        var (value, user) = UserTags.Split(key);
        return new IdempotentCommand(command, value, scope) { Fingerprint = fingerprint, User = UserOf(user, scope) };
    }

    /// <inheritdoc cref="WithIdempotencyKey(object, string?, string?, string?)" />
    /// <typeparam name="TResult">The type of the command's result.</typeparam>
    public static IRaftCommand<TResult> WithIdempotencyKey<TResult>(this IRaftCommand<TResult> command, string? key,
        string? scope, string? fingerprint)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (key is null) return command;
        var (value, user) = UserTags.Split(key);
        return new Typed<TResult>(command, value, scope) { Fingerprint = fingerprint, User = UserOf(user, scope) };
    }

    /// <summary>
    /// Like <see cref="WithIdempotencyKey(object, string?, string?, string?)"/>, for the key of an HTTP request. Each
    /// user has keys of their own.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="key">The key and its user; null for no key.</param>
    /// <param name="scope">Whom the key belongs to instead of its user, such as a tenant.</param>
    /// <param name="fingerprint">What a repeat is compared by; null for the command's values.</param>
    /// <returns>What to propose in place of the command.</returns>
    /// <exception cref="ArgumentException">The user has no id, and there is no scope.</exception>
    [OverloadResolutionPriority(-1)]
    public static object WithIdempotencyKey(this object command, RequestKey? key, string? scope = null,
        string? fingerprint = null)
    {
        ArgumentNullException.ThrowIfNull(command);
        return key is null ? command : new IdempotentCommand(command, key.Value, scope)
            { Fingerprint = fingerprint, User = UserOf(key.User, scope) };
    }

    /// <inheritdoc cref="WithIdempotencyKey(object, RequestKey?, string?, string?)" />
    /// <typeparam name="TResult">The type of the command's result.</typeparam>
    [OverloadResolutionPriority(-1)]
    public static IRaftCommand<TResult> WithIdempotencyKey<TResult>(this IRaftCommand<TResult> command, RequestKey? key,
        string? scope = null, string? fingerprint = null)
    {
        ArgumentNullException.ThrowIfNull(command);
        return key is null ? command : new Typed<TResult>(command, key.Value, scope)
            { Fingerprint = fingerprint, User = UserOf(key.User, scope) };
    }

    static string? UserOf(string? user, string? scope)
    {
        if (!string.IsNullOrEmpty(scope)) return null;
        return user is not "" ? user : throw new ArgumentException("The signed-in user has neither a "
            + "NameIdentifier or sub claim nor a name, so all such users would share their idempotency keys. Nothing "
            + "was sent. Add such a claim, or pass the user's id to WithIdempotencyKey as scope.", nameof(scope));
    }

    sealed class Typed<TResult>(object command, string key, string? scope)
        : IdempotentCommand(command, key, scope), IRaftCommand<TResult>;
}
