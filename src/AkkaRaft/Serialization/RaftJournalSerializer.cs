using System.Runtime.Serialization;
using AkkaRaft.Journals;
using Akka.Actor;
using Akka.Serialization;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads the events of the journals (raft.proto).</summary>
/// <remarks>Throws for every unreadable event. If recovery skipped one, the node could forget a vote or an acknowledged
/// entry.</remarks>
internal sealed class RaftJournalSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int Id = 7461;

    public const string LogRestartedManifest = "LN";

    public override int Identifier => Id;

    public override string Manifest(object o) => o switch
    {
        IdentityRecorded => "IR",
        TermChanged => "TC",
        LogStarted => "LS",
        EntriesAppended => "EA",
        LogCompacted => "LC",
        LogRestarted => LogRestartedManifest,
        SnapshotDirectory => "SD",
        StoredRow => "SC",
        _ => throw NoEventFor(o),
    };

    public override byte[] ToBinary(object obj) => obj switch
    {
        EntriesAppended appended => ToPooled(appended).Take(),
        StoredRow { Written: { } written } => written,
        _ => Write(obj).ToByteArray(),
    };

    public static PooledBytes ToPooled(EntriesAppended appended) => ElementsWriter.WritePooled(
        Write(appended), Proto.EntriesAppended.EntriesFieldNumber, appended.Previous, appended.Entries);

    public override object FromBinary(byte[] bytes, string manifest)
    {
        try
        {
            return Read(bytes, manifest);
        }
        catch (Exception e)
        {
            throw new SerializationException(
                $"A journal event of kind \"{manifest}\" ({bytes?.Length ?? 0} bytes) cannot be read: {e.Message}. "
                + "Nothing was changed. The database is corrupt, or a newer version of AkkaRaft wrote it: start that "
                + "version, or restore the node's data.", e);
        }
    }

    /// <summary>Writes the second copy of term and vote, in two parts that parse as one message if joined.</summary>
    public static (byte[] State, byte[] Identity) Write(VoteCopy copy) => (
        new Proto.VoteCopy { Version = Formats.SelfRepair, State = (Proto.TermChanged)Write(copy.State) }.ToByteArray(),
        new Proto.VoteCopy
            { Group = copy.Group, Identity = (Proto.IdentityRecorded)Write(new IdentityRecorded(copy.Identity)) }
            .ToByteArray());

    /// <exception cref="SerializationException">A newer release wrote it.</exception>
    public static VoteCopy ReadVoteCopy(byte[] bytes)
    {
        var copy = Parser<Proto.VoteCopy>.Read(bytes);
        WireChecks.Version(copy.Version);
        return new VoteCopy(copy.Group, Read(WireChecks.Present(copy.Identity, "identity")).Identity,
            Read(WireChecks.Present(copy.State, "term")));
    }

    static IMessage Write(object o)
    {
        switch (o)
        {
            case IdentityRecorded { Identity: var identity } recorded:
                return new Proto.IdentityRecorded
                {
                    Version = WireChecks.FormatVersion,
                    Cluster = WireChecks.Cluster(identity.Cluster.Value).Value,
                    Group = WireChecks.Group(identity.Group.Value).Value,
                    Node = WireChecks.Node(identity.Node.Value).Value,
                    Storage = WireChecks.Storage(identity.Storage.Value).Value,
                    FirstConfiguration = EntryFormat.Write(identity.FirstConfiguration),
                    Start = recorded.Start,
                };
            case TermChanged changed:
                var written = new Proto.TermChanged
                {
                    Version = WireChecks.FormatVersion,
                    Term = WireChecks.Term(changed.Term.Value).Value,
                    Start = changed.Start,
                };
                if (changed.Lost is { } lost)
                    written.Lost = new Proto.LostRows
                    {
                        Term = WireChecks.Term(lost.Term.Value).Value,
                        Last = WireChecks.Index(lost.Last.Value, "last entry that was lost").Value,
                    };
                if (changed.VotedFor is { } votedFor) written.VotedFor = WireChecks.Node(votedFor.Value).Value;
                written.Attempts.Add((changed.Attempts ?? []).Select(EntryFormat.Write));
                if (changed.Basis is not { } basis) return written;
                // The version says that the event has a basis.
                written.Version = Formats.SelfRepair;
                written.Revision = changed.Revision;
                (written.History, written.IsOnlyVoter) = basis;
                if (changed.Floor is { } floor) written.Floor = EntryFormat.Write(floor.Last);
                return written;
            case LogStarted started:
                return new Proto.LogStarted
                {
                    Version = WireChecks.FormatVersion,
                    Storage = WireChecks.Storage(started.Storage.Value).Value,
                    Start = started.Start,
                };
            case LogCompacted compacted:
                var compaction = new Proto.LogCompacted
                {
                    Version = WireChecks.FormatVersion,
                    Storage = WireChecks.Storage(compacted.Storage.Value).Value,
                    UpTo = EntryFormat.Write(compacted.UpTo),
                    Start = compacted.Start,
                };
                if (compacted.History is { } history) compaction.History = history;
                return compaction;
            case LogRestarted restarted:
                return new Proto.LogRestarted
                    { Version = WireChecks.FormatVersion, Base = EntryFormat.Write(restarted.Base) };
            case EntriesAppended appended:
                return new Proto.EntriesAppended
                {
                    Version = EntryFormat.VersionOf(appended.Entries),
                    Previous = EntryFormat.Write(appended.Previous),
                };
            case SnapshotDirectory directory:
                return SnapshotFormat.Write(directory);
            case StoredRow chunk:
                return SnapshotFormat.Write(chunk);
            default:
                throw NoEventFor(o);
        }
    }

    public static JournalEvent Read(byte[] bytes, string manifest) => manifest switch
    {
        "IR" => Read(Parser<Proto.IdentityRecorded>.Read(bytes)),
        "TC" => Read(Parser<Proto.TermChanged>.Read(bytes)),
        "LS" => Read(Parser<Proto.LogStarted>.Read(bytes)),
        "LC" => Read(Parser<Proto.LogCompacted>.Read(bytes)),
        LogRestartedManifest => Read(Parser<Proto.LogRestarted>.Read(bytes)),
        "SD" => SnapshotFormat.Read(Parser<Proto.SnapshotDirectory>.Read(bytes)),
        "SC" => SnapshotFormat.ReadChunk(bytes),
        "EA" => ReadEntriesAppended(bytes),
        _ => throw WireChecks.Bad("this version of AkkaRaft knows no such kind"),
    };

    static IdentityRecorded Read(Proto.IdentityRecorded e)
    {
        WireChecks.Version(e.Version);
        return new IdentityRecorded(new NodeIdentity(
            WireChecks.Cluster(e.Cluster), WireChecks.Group(e.Group), WireChecks.Node(e.Node),
            WireChecks.Storage(e.Storage),
            EntryFormat.Read(e.FirstConfiguration, "first configuration")))
        {
            Start = e.Start,
        };
    }

    static TermChanged Read(Proto.TermChanged e)
    {
        WireChecks.Version(e.Version);
        return new TermChanged(WireChecks.Term(e.Term), e.HasVotedFor ? WireChecks.Node(e.VotedFor) : null)
        {
            Start = e.Start,
            Lost = e.Lost is { } lost
                ? new LostRows(WireChecks.Term(lost.Term), WireChecks.Index(lost.Last, "last entry that was lost"))
                : null,
            Revision = e.Revision,
            Basis = e.Version >= Formats.SelfRepair ? new RepairBasis(e.History, e.IsOnlyVoter) : null,
            Floor = e.Floor is { } floor ? new VoteFloor(EntryFormat.Read(floor, "floor")) : null,
            Attempts = e.Attempts.Count == 0 ? null : [.. e.Attempts.Select(one => EntryFormat.Read(one, "attempt"))],
        };
    }

    static LogStarted Read(Proto.LogStarted e)
    {
        WireChecks.Version(e.Version);
        return new LogStarted(WireChecks.Storage(e.Storage)) { Start = e.Start };
    }

    static LogCompacted Read(Proto.LogCompacted e)
    {
        WireChecks.Version(e.Version);
        return new LogCompacted(WireChecks.Storage(e.Storage), EntryFormat.Read(e.UpTo, "last compacted entry"))
        {
            Start = e.Start,
            History = e.HasHistory ? e.History : null,
        };
    }

    static LogRestarted Read(Proto.LogRestarted e)
    {
        WireChecks.Version(e.Version);
        return new LogRestarted(EntryFormat.Read(e.Base, "base"));
    }

    static EntriesAppended ReadEntriesAppended(byte[] bytes)
    {
        var parts = MessageParts.Of(bytes, Proto.EntriesAppended.EntriesFieldNumber);
        var e = Parser<Proto.EntriesAppended>.Read(parts.Head.Span);
        WireChecks.Version(e.Version);
        var previous = EntryFormat.Read(e.Previous, "previous entry");
        var entries = EntryFormat.Read(previous, parts.Elements);
        // A run is packed already.
        var isWorthPacking = entries.Count > 2 && entries.Count == parts.Elements.Count;
        return new EntriesAppended(previous, entries)
        {
            Packed = isWorthPacking ? new(entries[0].Id, parts.Elements, EntryFormat.Read) : null,
        };
    }

    static SerializationException NoEventFor(object o) =>
        new($"raft.proto has no event for a {o.GetType().FullName}. This is a bug in AkkaRaft.");
}
