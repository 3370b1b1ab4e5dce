namespace AkkaRaft;

/// <summary>Whether a leader has the replicas compare their states in the background.</summary>
public enum RaftStateCheckMode
{
    /// <summary>
    /// For tables, for a machine that registers a checksum, and with <see cref="RaftHandlerError.FailCommand"/>.
    /// </summary>
    Auto,

    /// <summary>Wherever the state can be compared.</summary>
    On,

    /// <summary>Only on request.</summary>
    Off,
}
