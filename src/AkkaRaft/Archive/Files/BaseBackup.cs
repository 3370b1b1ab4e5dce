using System.Runtime.Serialization;
using AkkaRaft.Backups;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Archive;

/// <summary>A backup in a store, as its first bytes describe it. Its name is not trusted: it may be a copy's.</summary>
/// <param name="Name">Its name in the store.</param>
/// <param name="Header">Its header.</param>
/// <param name="History">The id of its <see cref="GroupHistory"/>; 0 before format 5.</param>
/// <param name="Time">The latest time of its entries.</param>
internal sealed record BaseBackup(string Name, BackupHeader Header, ulong History, DateTimeOffset Time)
{
    const int PieceBytes = 2 * BackupFormat.MaxHeaderBytes;

    public long Index => Header.Snapshot.Last.Index.Value;

    /// <exception cref="RaftBackupException">It is corrupt, of a newer format, or refused by the store.</exception>
    /// <exception cref="IOException">The store has failed.</exception>
    public static async Task<BaseBackup> Read(IBackupStore store, string name, CancellationToken cancellation)
    {
        var file = await Open().NoContext();
        await using var closing = file.NoContext();
        var first = await Next().NoContext();
        using var start = new MemoryStream(first.ToArray());
        var header = BackupFile.ReadHeader(start, name);
        var reader = new SnapshotReader(header.Snapshot, async offset =>
            (offset == 0 ? first[(int)start.Position..] : await Next().NoContext()) is { IsEmpty: false } piece
                ? [piece]
                : []);
        try
        {
            await SnapshotLayout.ReadHeader(reader).NoContext();
            var state = Parser<Proto.SavedSessions>.Read(
                await SnapshotLayout.ReadMessage(reader, "its sessions").NoContext());
            return new BaseBackup(name, header, state.History,
                EntryFormat.Time(new ReplayRules((int)state.Version).HasGroupClock ? state.WallMs : state.ClockMs));
        }
        catch (Exception cause) when (cause is SerializationException or InvalidProtocolBufferException)
        {
            throw new RaftBackupException($"The backup {name} is corrupt: {cause.Message.TrimEnd('.')}.",
                RaftBackupFailure.Damaged, cause);
        }

        async Task<Stream> Open()
        {
            try
            {
                return await StoredFile.Open(store, name, cancellation).NoContext();
            }
            catch (UnusableFileException refused)
            {
                throw new RaftBackupException(refused.Message, RaftBackupFailure.Unreadable, refused);
            }
        }

        async Task<ReadOnlyMemory<byte>> Next()
        {
            var piece = new byte[PieceBytes];
            return piece.AsMemory(0, await file.ReadAtLeastAsync(piece, piece.Length, false, cancellation).NoContext());
        }
    }

    /// <summary>
    /// Whether its state ends with this entry. Index and term are not enough: they repeat after all disks were rolled
    /// back to a copy. The leader's group clock, in ticks, does not.
    /// </summary>
    public bool EndsWith(LogEntry entry) =>
        entry.Id == Header.Snapshot.Last && entry.Moment == Header.Snapshot.Meta.Moment
        && entry.Time == (Header.LastTime ?? entry.Time) && entry.Time <= Time;
}
