using AkkaRaft.StateMachine;

namespace AkkaRaft.TestSupport;

/// <summary>What survives a crash.</summary>
internal class Disk
{
    public Term Term { get; set; }

    public NodeId? VotedFor { get; set; }

    /// <summary>The entries after <see cref="LogBase"/>.</summary>
    public List<LogEntry> Log { get; } = [];

    /// <summary>The entry before the first one in the log journal.</summary>
    public EntryId LogBase { get; private set; } = EntryId.Zero;

    public StoredSnapshot? Snapshot { get; private set; }

    public EntryId Last => Log.Count == 0 ? LogBase : Log[^1].Id;

    /// <summary>The last durable entry, in the log or in a snapshot.</summary>
    public LogIndex LastIndex => LogIndex.Max(Last.Index, Snapshot?.Last.Index ?? LogIndex.Zero);

    public virtual void Write(PersistTerm write)
    {
        Term = write.Term;
        VotedFor = write.VotedFor;
    }

    public virtual void Write(AppendToLog write)
    {
        Log.RemoveAll(e => e.Index > write.Previous.Index);
        Last.ShouldBe(write.Previous, "a write follows what the journal holds");
        Log.AddRange(write.Entries);
    }

    public virtual void Restart(EntryId @base)
    {
        Snapshot.ShouldNotBeNull().Last.Index.ShouldBeGreaterThanOrEqualTo(@base.Index, "the snapshot is durable before the log is given up (B61)");
        Log.Clear();
        LogBase = @base;
    }

    public virtual void Compact(LogIndex upTo)
    {
        upTo.ShouldBeLessThanOrEqualTo(Snapshot.ShouldNotBeNull().Last.Index, "only what a durable snapshot stands for is deleted (B61)");
        if (upTo <= LogBase.Index) return;
        upTo.ShouldBeLessThanOrEqualTo(Last.Index);
        LogBase = Log[(int)(upTo - LogBase.Index) - 1].Id;
        Log.RemoveAll(e => e.Index <= upTo);
    }

    /// <summary>An older snapshot never replaces a newer one (B54).</summary>
    public virtual void Store(StoredSnapshot snapshot)
    {
        if (Snapshot is null || snapshot.Last.Index > Snapshot.Last.Index) Snapshot = snapshot;
    }

    public bool Holds(EntryId id) => id.Index > LogBase.Index
        ? id.Index <= Last.Index && Log[(int)(id.Index - LogBase.Index) - 1].Id == id || Snapshot?.Last == id
        : id.Index < LogBase.Index || id == LogBase;
}

internal sealed record Receiving(TransferId Transfer, StoredSnapshot Snapshot, long UpTo);

internal sealed class ClusterNode(int number, Configuration first, CoreOptions options)
{
    public int Number { get; } = number;

    public NodeId Id { get; } = Entries.Node(number);

    /// <summary>Empty for a node that waits to be added.</summary>
    public Configuration FirstConfiguration { get; private set; } = first;

    public CoreOptions Options { get; } = options;

    public Disk Disk { get; set; } = new();

    public bool HasStorage { get; init; }

    /// <summary>The id of its disk: <c>3a</c>, and <c>3b</c> after a wipe.</summary>
    public StorageId? Storage => HasStorage ? new StorageId($"{Number}{(char)('a' + _wiped)}") : null;

    int _wiped;

    public RaftCore? Core { get; set; }

    public NodeState State => Core.ShouldNotBeNull($"node {Number} is down").State;

    public int Starts { get; set; }

    public INodeObserver? Observer { get; init; }

    public TimeSpan Clock { get; set; } = TimeSpan.FromSeconds(10);

    public TimeSpan LastTick { get; set; }

    public TimeSpan CoalescedAt { get; set; }

    /// <summary>When its process last had a tick for all its groups.</summary>
    public TimeSpan RanUntil { get; set; }

    public Queue<PersistTerm> TermWrites { get; } = [];

    public Queue<Effect> LogWrites { get; } = [];

    public Queue<Effect> MachineWork { get; } = [];

    public Queue<Effect> StoreWork { get; } = [];

    /// <summary>Whether the machine takes in a snapshot that still comes.</summary>
    public bool TakesIn { get; set; }

    public Receiving? Receiving { get; set; }

    /// <summary>Whether the journals confirm writes only on request.</summary>
    public bool DiskHeld { get; set; }

    public bool MachineHeld { get; set; }

    public bool Paused { get; set; }

    /// <summary>The entries applied since the process started.</summary>
    public List<LogEntry> Machine { get; } = [];

    public SortedDictionary<long, EntryId> WaitingProposals { get; } = [];

    /// <summary>With the least index that their answer may reflect.</summary>
    public SortedDictionary<long, LogIndex> WaitingReads { get; } = [];

    /// <summary>Replaces the disk by an empty one; the node then waits to be added.</summary>
    public void Wipe()
    {
        Core.ShouldBeNull();
        Disk = new Disk();
        FirstConfiguration = Configuration.Empty;
        _wiped++;
    }

    public bool IsRunning => Core is not null;

    public bool IsLeader => Core is { State.Role: RaftRole.Leader };

    public IEnumerable<LogEntry> Log =>
        Enumerable.Range(1, (int)(State.Log.Last.Index - State.Log.Base.Index)).Select(i => State.Log[State.Log.Base.Index + i]);
}
