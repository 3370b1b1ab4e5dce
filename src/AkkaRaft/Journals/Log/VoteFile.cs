using System.Runtime.Serialization;
using AkkaRaft.Serialization;

namespace AkkaRaft.Journals;

/// <summary>The content of a <see cref="VoteFile"/>; <paramref name="Group"/> is its number in the log.</summary>
internal sealed record VoteCopy(ulong Group, NodeIdentity Identity, TermChanged State);

/// <summary>
/// The second copy of a node's identity, term, vote and floor, outside the write-ahead log. No peer knows a node's
/// vote, and a log that has lost its end may show an old term; with either copy the node still knows what it promised.
/// It exists from format 5 on: release 0.2 would change the journal alone.
/// </summary>
internal sealed class VoteFile(IDiskFolder folder, ulong group)
{
    public const string FileName = "vote";

    public string Path => System.IO.Path.Combine(folder.Path, FileName);

    /// <summary>Null if there is none.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    /// <exception cref="InvalidDataException">It is corrupt.</exception>
    /// <exception cref="SerializationException">A newer release wrote it.</exception>
    public static VoteCopy? Read(IDiskFolder folder) =>
        CheckedFile.ReadMessage(folder, FileName) is { } bytes ? RaftJournalSerializer.ReadVoteCopy(bytes) : null;

    /// <summary>Null also if it cannot be used.</summary>
    public static VoteCopy? TryRead(IDiskFolder folder)
    {
        try
        {
            return Read(folder);
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException
            or InvalidDataException or SerializationException)
        {
            return null;
        }
    }

    /// <inheritdoc cref="Read(IDiskFolder)" />
    /// <exception cref="JournalRefusedException">It is of another node's data.</exception>
    public VoteCopy? Read() => Read(folder) is not { } copy ? null
        : copy.Group == group ? copy
        : throw new JournalRefusedException($"{Path} and {LogMark.FileName} beside it are of different nodes' data",
            WaysOut.OfLostEnd);

    /// <summary><paramref name="done"/> may be called at once, or from any thread.</summary>
    public void Store(NodeIdentity identity, TermChanged state, Action<Exception?> done) => folder.Replace(FileName,
        CheckedFile.Seal(RaftJournalSerializer.Write(new VoteCopy(group, identity, state))), done);
}
