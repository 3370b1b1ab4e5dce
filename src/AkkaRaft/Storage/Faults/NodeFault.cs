using Akka.Actor;

namespace AkkaRaft.Storage;

internal enum FaultType
{
    /// <summary>It may pass: a full disk, a database that restarts.</summary>
    Transient,

    /// <summary>The disk failed to read stored bytes. If that lasts, they are lost.</summary>
    ReadError,

    /// <summary>Stored bytes are wrong or gone.</summary>
    Corrupt,

    /// <summary>They were, and the storage itself writes them again from another copy.</summary>
    Rewritten,

    /// <summary>Only an operator can end it: a missing right, data of a newer release, a second process.</summary>
    Permanent,
}

/// <summary>A fault of a node's storage. <c>RecoveryPolicy</c> decides what follows.</summary>
internal sealed record NodeFault(JournalKind Component, FaultType Kind, string What, Exception? Cause = null)
    : INoSerializationVerificationNeeded
{
    public static NodeFault Of(JournalKind component, string what, Exception? cause) => new(component, cause switch
    {
        ReadErrorException => FaultType.ReadError,
        InvalidDataException => FaultType.Corrupt,
        _ => StorageFailure.Remedy(cause) is null ? FaultType.Transient : FaultType.Permanent,
    }, what, cause);

    public static NodeFault Of(JournalKind component, MissingEvents missing) =>
        new(component, missing.Cause is null ? FaultType.Corrupt : FaultType.ReadError, missing.What, missing.Cause);

    public override string ToString() =>
        Cause is null || What.Contains(Cause.Message, StringComparison.Ordinal)
            ? What.TrimEnd('.')
            : $"{What}: {StorageFailure.Words(Cause).TrimEnd('.')}";
}
