using System.IO.Hashing;
using System.Text;

namespace AkkaRaft.Simulation.Tests.Invariants;

internal sealed partial class World
{
    const int ChunkBytes = 4;

    long _directory;
    int _slot;

    public StoredSnapshot Snapshot(EntryId last, Configuration? voters = null) =>
        new(new SnapshotMeta(last, voters ?? Voters), Bytes(last).Length, XxHash64.HashToUInt64(Bytes(last)));

    public StoredSnapshot Snapshot(long index, long term, Configuration? voters = null) =>
        Snapshot(Entry(index, term), voters);

    /// <summary>Chunks first, then a directory. <paramref name="without"/> is a missing chunk.</summary>
    public World StoresSnapshot(int node, StoredSnapshot snapshot, int without = 0)
    {
        var rows = this[node].Disk.Snapshots;
        _slot++;
        var pieces = Bytes(snapshot.Last).Chunk(ChunkBytes).ToList();
        for (var number = 1; number <= pieces.Count; number++)
        {
            if (number == without) continue;
            rows.Store(_slot, number,
                new StoredRow(number, pieces[number - 1], Crc32.HashToUInt32(pieces[number - 1])));
            Tell(node);
        }

        rows.Store(++_directory, new SnapshotDirectory(_directory,
            [.. rows.Slots, new SnapshotSlot(_slot, snapshot, pieces.Count, ChunkBytes)]));
        return Tell(node);
    }

    /// <summary>In a directory without the others.</summary>
    public World Keeps(int node, params EntryId[] kept)
    {
        var rows = this[node].Disk.Snapshots;
        rows.Store(++_directory,
            new SnapshotDirectory(_directory, [.. rows.Slots.Where(slot => kept.Contains(slot.Snapshot.Last))]));
        return Tell(node);
    }

    public World LosesChunk(int node, long number)
    {
        this[node].Disk.Snapshots.DeleteChunk(this[node].Disk.Snapshots.Slots[^1].Number, number);
        return Tell(node);
    }

    public World CompactsDisk(int node, EntryId upTo)
    {
        this[node].Disk.Compact(upTo);
        return Tell(node);
    }

    public World RestartsDisk(int node, EntryId @base)
    {
        this[node].Disk.Restart(@base);
        return Tell(node);
    }

    public World Deletes(int node, long upTo)
    {
        this[node].Disk.Delete(upTo);
        return Tell(node);
    }

    /// <summary>In memory, then on disk.</summary>
    public World Compacts(int node, long index)
    {
        var log = this[node].State!.Log;
        log.CompactTo(new LogIndex(index));
        this[node].State!.Configurations.CompactTo(new LogIndex(index));
        return Wants(node, new CompactLog(log.Base)).Steps(node).CompactsDisk(node, log.Base);
    }

    public World TakesSnapshot(int node, long index)
    {
        var state = this[node].State!;
        state.Log.TryGetId(new LogIndex(index), out var last);
        return Hands(node, index).Wants(node, new TakeSnapshot(Snapshot(last).Meta))
            .StoresSnapshot(node, Snapshot(last)).Changes(node, it => it.Snapshot = Snapshot(last));
    }

    public World Hands(int node, long upTo)
    {
        var state = this[node].State!;
        if (upTo <= state.Applying.Value) return this;
        var entries = state.Log.Slice(state.Applying.Next, new LogIndex(upTo), int.MaxValue, long.MaxValue);
        state.Applying = new LogIndex(upTo);
        return Wants(node, new ApplyCommitted(entries)).Steps(node);
    }

    public World Installs(int node, StoredSnapshot snapshot)
    {
        StoresSnapshot(node, snapshot);
        var effects = new Effects();
        SnapshotReceiving.OnReceived(this[node].State!, new SnapshotReceived(default, snapshot), effects);
        foreach (var effect in effects.All) Wants(node, effect);
        return Steps(node);
    }

    public World Restores(int node, EntryId last)
    {
        foreach (var invariant in _invariants) invariant.OnRestored(this[node], last, View);
        return this;
    }

    public World StartFrom(int node, long term, StoredSnapshot snapshot, EntryId @base, string log = "",
        int? vote = null)
    {
        Stores(node, term, vote);
        if (!this[node].Disk.Snapshots.Has(snapshot.Last)) StoresSnapshot(node, snapshot);
        RestartsDisk(node, @base);
        var entries = Log(log, @base.Index.Value);
        if (entries.Count > 0) Stores(node, @base, entries);
        return Joins(node, new RecoveredState(new Term(term), vote is { } v ? Entries.Node(v) : null, Voters, entries)
            { Base = @base, Snapshot = snapshot });
    }

    public World IsIn(int node, long index, string state)
    {
        foreach (var invariant in _invariants)
            invariant.OnState(this[node], new LogIndex(index), new TestKit.Cluster.Fingerprint(state), View);
        return this;
    }

    /// <summary>The disk has changed.</summary>
    public World Tell(int node)
    {
        foreach (var invariant in _invariants) invariant.OnStored(this[node], View);
        return this;
    }

    static byte[] Bytes(EntryId last) => Encoding.UTF8.GetBytes($"the state at {last}");
}
