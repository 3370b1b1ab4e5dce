using System.Buffers.Binary;
using System.Runtime.Serialization;
using AkkaRaft.Serialization;

namespace AkkaRaft.Storage;

/// <summary>
/// The second copy of a node's identity, term, vote and vote floor (the last entry that it may have acknowledged before
/// it lost data), outside the WAL. No peer can restore a node's vote, and a WAL that has lost its end may show an old
/// term; with either copy the node still knows what it promised. Data of formats before 5 has no such file.
/// </summary>
/// <remarks>
/// The mutable state is in the first sector, which is overwritten in place. So an election needs no free blocks, and
/// waits for one sync, in parallel with the journal's.
/// </remarks>
internal sealed class VoteFile(IDiskFolder folder, ulong group)
{
    public const string FileName = "vote";

    const int SectorBytes = BatchNote.SectorBytes;

    volatile bool _wasStored;

    /// <summary>Whether this process has written the file, so that it must exist.</summary>
    public bool WasStored => _wasStored;

    public string Path => System.IO.Path.Combine(folder.Path, FileName);

    /// <summary>Reads and verifies the folder's vote file; null if it does not exist.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    /// <exception cref="InvalidDataException">It is corrupt.</exception>
    /// <exception cref="SerializationException">A newer release wrote it.</exception>
    public static VoteCopy? Read(IDiskFolder folder)
    {
        if (CheckedFile.ReadAll(folder, FileName) is not { } bytes) return null;
        var (path, split) = (System.IO.Path.Combine(folder.Path, FileName), Math.Min(bytes.Length, SectorBytes));
        var identity = CheckedFile.Unseal(bytes.AsSpan(split), path);
        var sector = CheckedFile.Unseal(bytes.AsSpan(0, split), path);
        var state = sector.Slice(sizeof(ushort), BinaryPrimitives.ReadUInt16LittleEndian(sector));
        return RaftJournalSerializer.ReadVoteCopy([.. state, .. identity]);
    }

    /// <summary>Reads the vote file; null if it is missing, corrupt or unreadable.</summary>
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
        : throw new JournalRefusedException($"{Path} and {WalMarker.FileName} beside it are of different nodes' data",
            Remedies.OfLostEnd);

    /// <summary>
    /// Stores the state durably: in place if the file <paramref name="isIntact" />, else in a new file.
    /// <paramref name="done" /> may be called synchronously, or on any thread.
    /// </summary>
    public void Store(NodeIdentity identity, TermChanged state, bool isIntact, Action<Exception?> done)
    {
        var parts = RaftJournalSerializer.Write(new VoteCopy(group, identity, state));
        var content = new byte[SectorBytes - sizeof(uint)];
        BinaryPrimitives.WriteUInt16LittleEndian(content, (ushort)parts.State.Length);
        parts.State.CopyTo(content, sizeof(ushort));
        var sector = CheckedFile.Seal(content);
        if (isIntact) folder.Overwrite(FileName, sector, Done);
        else folder.Replace(FileName, (byte[])[.. sector, .. CheckedFile.Seal(parts.Identity)], Done);

        void Done(Exception? failure)
        {
            if (failure is null) _wasStored = true;
            done(failure);
        }
    }
}
