namespace AkkaRaft.Storage;

/// <summary>The disk failed to read part of an open file. The error may be transient, or the sector lost.</summary>
internal sealed class ReadErrorException(string message, Exception? cause = null) : IOException(message, cause)
{
    /// <summary>After this many consecutive failures, the bytes count as lost.</summary>
    public const int MaxAttempts = 3;
}
