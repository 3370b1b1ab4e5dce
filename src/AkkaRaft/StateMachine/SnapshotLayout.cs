using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The order of a snapshot's bytes: the header, the group's clocks and agreement, the sections, the user's state.
/// </summary>
internal static class SnapshotLayout
{
    /// <summary>The length before each message.</summary>
    public const int LengthBytes = sizeof(int);

    /// <summary>A header holds a few numbers and the name of a type.</summary>
    const int LongestHeader = 64 * 1024;

    /// <summary>Captures the sections now, so that they are of one moment with the state (B58).</summary>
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
        };
        if (group.Format >= Formats.GroupClock) saved.WallMs = group.WallClock.ToUnixTimeMilliseconds();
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
        var header = Parser<Proto.SnapshotHeader>.Read(await ReadMessage(reader, "its header", LongestHeader));
        WireChecks.Version(header.Version);
        return header;
    }

    /// <summary>Reads what <see cref="Capture"/> made. The user's state follows.</summary>
    public static async Task Restore(SnapshotReader reader, ReplicatedState group)
    {
        var saved = Parser<Proto.SavedSessions>.Read(await ReadMessage(reader, "its sessions"));
        WireChecks.Version(saved.Version);
        group.Format = (int)saved.Version;
        group.Clock = EntryFormat.Time(saved.ClockMs);
        group.WallClock = EntryFormat.Time(saved.Version < Formats.GroupClock ? saved.ClockMs : saved.WallMs);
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
        var bytes = GC.AllocateUninitializedArray<byte>(LengthBytes + message.CalculateSize());
        BinaryPrimitives.WriteInt32LittleEndian(bytes, bytes.Length - LengthBytes);
        message.WriteTo(bytes.AsSpan(LengthBytes));
        return bytes;
    }

    /// <summary>Reads what <see cref="Framed"/> made.</summary>
    public static async ValueTask<byte[]> ReadMessage(SnapshotReader reader, string what,
        int longest = int.MaxValue)
    {
        var length = BinaryPrimitives.ReadInt32LittleEndian(await reader.Read(LengthBytes, what));
        if (length < 0 || length > longest) throw WireChecks.Bad($"{what} claims {length} bytes");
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
