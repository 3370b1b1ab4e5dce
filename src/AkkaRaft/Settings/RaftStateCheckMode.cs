namespace AkkaRaft;

/// <summary>Whether a leader has the replicas compare their states in the background.</summary>
public enum RaftStateCheckMode
{
    /// <summary>
    /// On for a state in tables or with a registered checksum, and with <see cref="RaftHandlerError.FailCommand"/>.
    /// </summary>
    Auto,

    /// <summary>Wherever the state can be compared.</summary>
    On,

    /// <summary>Only on request.</summary>
    Off,
}
