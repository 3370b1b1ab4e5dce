using Akka.Actor;

namespace AkkaRaft.Storage;

internal enum FaultType
{
    /// <summary>A retry may succeed, as after a full disk or a database restart.</summary>
    Transient,

    /// <summary>The disk failed to read stored bytes. If the error persists, they are lost.</summary>
    ReadError,

    /// <summary>Stored bytes are corrupt or missing.</summary>
    Corrupt,

    /// <summary>Stored bytes were corrupt or missing, and the storage rewrites them from another copy.</summary>
    Rewritten,

    /// <summary>An operator must act: a missing privilege, data of a newer release, a second process.</summary>
    Permanent,
}

/// <summary>A fault of a node's storage. <c>RecoveryPolicy</c> chooses retry, repair or stop.</summary>
internal sealed record NodeFault(JournalKind Component, FaultType Kind, string What, Exception? Cause = null)
    : INoSerializationVerificationNeeded
{
    public static NodeFault Of(JournalKind component, string what, Exception? cause) => new(component, cause switch
    {
        ReadErrorException => FaultType.ReadError,
        InvalidDataException => FaultType.Corrupt,
        _ => StorageFailure.Classify(cause) == FailureCause.Transient ? FaultType.Transient : FaultType.Permanent,
    }, what, cause);

    public static NodeFault Of(JournalKind component, MissingEvents missing) =>
        new(component, missing.Cause is null ? FaultType.Corrupt : FaultType.ReadError, missing.What, missing.Cause);

    public override string ToString() =>
        Cause is null || What.Contains(Cause.Message, StringComparison.Ordinal)
            ? What.TrimEnd('.')
            : $"{What}: {StorageFailure.MessageOf(Cause).TrimEnd('.')}";
}
