namespace AkkaRaft.Storage;

/// <summary>A file is open, and the disk fails to read a part of it. That may pass, or the sector is lost.</summary>
internal sealed class ReadErrorException(string message, Exception? cause = null) : IOException(message, cause)
{
    /// <summary>After so many consecutive attempts the bytes count as lost.</summary>
    public const int MaxAttempts = 3;
}
