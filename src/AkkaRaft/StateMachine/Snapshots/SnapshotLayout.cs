using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The layout of a snapshot: the header, the group's clocks and agreed capabilities, the library's own state (each
/// <see cref="IStateSection"/>), and the user's state.
/// </summary>
internal static class SnapshotLayout
{
    const int MaxHeaderBytes = 64 * 1024;

    /// <summary>Captures the sections immediately, so that they are at the same index as the state (B58).</summary>
    public static IAsyncEnumerable<ReadOnlyMemory<byte>> Write(ReplicatedState group, StateContent state) =>
        Write(Capture(group), state);

    /// <summary>The messages between header and state. Equal states have equal bytes.</summary>
    public static IEnumerable<IMessage> Capture(ReplicatedState group)
    {
        SectionImage[] images = [.. group.Sections.Select(section => section.Capture())];
        var saved = new Proto.SavedSessions
        {
            Version = (uint)group.Format,
            ClockMs = group.Clock.ToUnixTimeMilliseconds(),
            Sessions = images[0].Count,
            IsTransactional = group.IsTransactional,
        };
        if (group.Rules.HasGroupClock) saved.WallMs = group.WallClock.ToUnixTimeMilliseconds();
        if (group.Agreed is { } agreed) saved.Agreed = EntryFormat.Write(agreed);
        (saved.Seed, saved.Origin, saved.History) = (EntryFormat.Write(group.Seed), group.Origin, group.History);
        (saved.HistoryIndex, saved.RevisionOffset, var restoredAt) = group.HistoryStart;
        if (restoredAt is { } clock) saved.RestoredAt = clock.Ticks;
        // An empty section is left out, so that releases without it read the snapshots of their formats.
        saved.Sections.Add(group.Sections
            .Select((section, i) => new Proto.SavedSection { Name = section.Name, Messages = images[i].Count })
            .Skip(1).Where(section => section.Messages > 0));
        return images.SelectMany(image => image.Messages).Prepend(saved);
    }

    public static async Task<Proto.SnapshotHeader> ReadHeader(SnapshotReader reader)
    {
        var header = Parser<Proto.SnapshotHeader>.Read(await ReadMessage(reader, "its header", MaxHeaderBytes));
        WireChecks.Version(header.Version);
        return header;
    }

    /// <summary>Reads the messages of <see cref="Capture"/>. The user's state follows.</summary>
    public static async Task Restore(SnapshotReader reader, ReplicatedState group)
    {
        var saved = Parser<Proto.SavedSessions>.Read(await ReadMessage(reader, "its sessions"));
        WireChecks.Version(saved.Version);
        (group.Format, group.IsTransactional) = ((int)saved.Version, saved.IsTransactional);
        reader.Format = group.Format;
        group.Clock = EntryFormat.Time(saved.ClockMs);
        group.WallClock = EntryFormat.Time(group.Rules.HasGroupClock ? saved.WallMs : saved.ClockMs);
        group.Agreed = saved.Agreed is { } agreed ? EntryFormat.Read(agreed) : null;
        (group.Seed, group.Origin, group.History) = (EntryFormat.Seed(saved.Seed), saved.Origin, saved.History);
        group.HistoryStart = new HistoryStart(
            saved.HistoryIndex, saved.RevisionOffset, saved.HasRestoredAt ? new TimeSpan(saved.RestoredAt) : null);
        foreach (var section in group.Sections) section.Reset(group);
        foreach (var (name, count) in saved.Sections.Select(section => (section.Name, section.Messages))
            .Prepend((group.Sessions.Name, saved.Sessions)))
        {
            if (count < 0) throw WireChecks.Bad($"its number of {name} {count} is negative");
            var section = group.Sections.FirstOrDefault(known => known.Name == name) ?? throw WireChecks.Bad(
                $"it has a section \"{name}\", which this version of AkkaRaft does not know; update this node");
            for (var i = 0; i < count; i++) section.Restore(await ReadMessage(reader, $"its {name}"));
        }
    }

    public static byte[] Framed(IMessage message)
    {
        var size = message.CalculateSize();
        var bytes = GC.AllocateUninitializedArray<byte>(SnapshotFrames.LengthBytes + size);
        BinaryPrimitives.WriteInt32LittleEndian(bytes, size);
        message.WriteTo(bytes.AsSpan(SnapshotFrames.LengthBytes));
        return bytes;
    }

    /// <summary>Reads a length-prefixed message.</summary>
    public static ValueTask<byte[]> ReadMessage(SnapshotReader reader, string what, int maxBytes = int.MaxValue) =>
        reader.TryReadMessage(maxBytes) is { } whole ? new(whole) : ReadAcrossPieces(reader, what, maxBytes);

    static async ValueTask<byte[]> ReadAcrossPieces(SnapshotReader reader, string what, int maxBytes)
    {
        var length = BinaryPrimitives.ReadInt32LittleEndian(await reader.Read(SnapshotFrames.LengthBytes, what));
        if (length < 0 || length > maxBytes) throw WireChecks.Bad($"{what} claims {length} bytes");
        return await reader.Read(length, what);
    }

    static async IAsyncEnumerable<ReadOnlyMemory<byte>> Write(IEnumerable<IMessage> group, StateContent state,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        yield return Framed(state.Header());
        foreach (var message in group) yield return Framed(message);
        await foreach (var piece in state.Bytes().WithCancellation(cancellation)) yield return piece;
    }
}
