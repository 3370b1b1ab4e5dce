using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>A node's status. Fields that an older node does not know get their defaults.</summary>
internal static class StatusFormat
{
    public static Proto.StatusReply Write(StatusReply m)
    {
        var status = m.Status;
        var written = new Proto.StatusReply
        {
            Version = WireChecks.FormatVersion,
            Node = WireChecks.Node(status.Node.Value).Value,
            Role = Write(status.Role),
            Term = WireChecks.Term(status.Term.Value).Value,
            LastEntry = EntryFormat.Write(status.LastEntry),
            DurableIndex = WireChecks.Index(status.DurableIndex.Value, "durable index").Value,
            CommitIndex = WireChecks.Index(status.CommitIndex.Value, "commit index").Value,
            AppliedIndex = WireChecks.Index(status.AppliedIndex.Value, "applied index").Value,
            BaseIndex = WireChecks.Index(status.BaseIndex.Value, "base index").Value,
            IsRemoved = status.IsRemoved,
            Machine = Write(status.Machine.Condition),
            Peers = { status.Peers.Select(Write) },
            Dropped = { status.Dropped.Select(d => new Proto.DroppedMessages
                { Reason = d.Reason, Count = Count(d.Count) }) },
        };
        if (status.Leader is { } leader) written.Leader = WireChecks.Node(leader.Value).Value;
        if (status.Cluster is { } cluster) written.Cluster = WireChecks.Cluster(cluster.Value).Value;
        if (status.Group is { } group) written.Group = WireChecks.Group(group.Value).Value;
        if (status.Address is { } address) written.Address = WireChecks.Address(address);
        if (status.StartedAt is { } started) written.StartedMs = started.ToUnixTimeMilliseconds();
        if (status.Uptime is { } uptime) written.UptimeUs = Micros(uptime);
        if (status.LeaderHeardAgo is { } heard) written.LeaderHeardUs = Micros(heard);
        if (status.Configuration is { } configuration) written.Configuration = MembershipFormat.Write(configuration);
        if (status.Snapshot != RaftSnapshotStatus.None) written.Snapshot = Write(status.Snapshot);
        if (status.Machine.Trouble is { } trouble) written.MachineTrouble = trouble;
        if (status.Pending != RaftPendingStatus.None) written.Pending = Write(status.Pending);
        if (status.Journal != RaftJournalStatus.None) written.Journal = Write(status.Journal);
        if (status.Repair != RaftRepairStatus.None) written.Repair = Write(status.Repair);
        if (status.Actions != RaftActionStatus.None) written.Actions = ActionFormat.Write(status.Actions);
        if (status.StateCheck != RaftStateCheckStatus.None)
            written.StateCheck = StateCheckFormat.Write(status.StateCheck);
        if (status.Bootstrap != RaftBootstrapStatus.None) written.Bootstrap = Write(status.Bootstrap);
        if (status.Release is { } release) written.Release = Write(release);
        if (status.Upgrade is { } upgrade)
        {
            written.Upgrade = new Proto.UpgradeStatus
            {
                Format = upgrade.Format, MachineVersion = upgrade.MachineVersion, HeldUp = { upgrade.HeldUp },
            };
        }

        return written;
    }

    public static StatusReply Read(Proto.StatusReply m)
    {
        WireChecks.Version(m.Version);
        return new StatusReply(new RaftStatus(
            WireChecks.Node(m.Node), Read(m.Role), WireChecks.Term(m.Term), m.HasLeader
                ? WireChecks.Node(m.Leader)
                : null,
            EntryFormat.Read(m.LastEntry, "last entry"), WireChecks.Index(m.DurableIndex, "durable index"),
            WireChecks.Index(m.CommitIndex, "commit index"), WireChecks.Index(m.AppliedIndex, "applied index"))
        {
            Cluster = m.HasCluster ? WireChecks.Cluster(m.Cluster) : null,
            Group = m.HasGroup ? WireChecks.Group(m.Group) : null,
            Address = m.HasAddress ? WireChecks.Address(m.Address) : null,
            StartedAt = m.HasStartedMs ? DateTimeOffset.FromUnixTimeMilliseconds(m.StartedMs) : null,
            Uptime = m.HasUptimeUs ? Time(m.UptimeUs) : null,
            BaseIndex = WireChecks.Index(m.BaseIndex, "base index"),
            Configuration = m.Configuration is { } configuration ? MembershipFormat.Read(configuration) : null,
            IsRemoved = m.IsRemoved,
            Machine = new RaftMachineStatus(Read(m.Machine), m.HasMachineTrouble ? m.MachineTrouble : null),
            LeaderHeardAgo = m.HasLeaderHeardUs ? Time(m.LeaderHeardUs) : null,
            Peers = [.. m.Peers.Select(Read)],
            Snapshot = m.Snapshot is { } snapshot ? Read(snapshot) : RaftSnapshotStatus.None,
            Pending = m.Pending is { } pending ? Read(pending) : RaftPendingStatus.None,
            Journal = m.Journal is { } journal ? Read(journal) : RaftJournalStatus.None,
            Repair = m.Repair is { } repair ? Read(repair) : RaftRepairStatus.None,
            Actions = m.Actions is { } actions ? ActionFormat.Read(actions) : RaftActionStatus.None,
            StateCheck = m.StateCheck is { } check ? StateCheckFormat.Read(check) : RaftStateCheckStatus.None,
            Bootstrap = m.Bootstrap is { } bootstrap ? Read(bootstrap) : RaftBootstrapStatus.None,
            Dropped = [.. m.Dropped.Select(d => new RaftDroppedMessages(d.Reason, Count(d.Count)))],
            Release = m.Release is { } release ? Read(release) : null,
            Upgrade = m.Upgrade is { } upgrade
                ? new RaftUpgradeStatus(upgrade.Format, upgrade.MachineVersion) { HeldUp = [.. upgrade.HeldUp] }
                : null,
        });
    }

    public static Proto.MachineCondition Write(RaftMachineCondition condition) =>
        WireEnum<RaftMachineCondition, Proto.MachineCondition>.Write(condition, "machine condition");

    public static RaftMachineCondition Read(Proto.MachineCondition condition) =>
        WireEnum<RaftMachineCondition, Proto.MachineCondition>.Read(condition, "machine condition");

    public static long Micros(TimeSpan time) => Count(time.Ticks / TimeSpan.TicksPerMicrosecond);

    public static TimeSpan Time(long micros) => micros is >= 0 and <= long.MaxValue / TimeSpan.TicksPerMicrosecond
        ? new TimeSpan(micros * TimeSpan.TicksPerMicrosecond)
        : throw WireChecks.Bad($"its duration of {micros} microseconds is none");

    public static long Count(long count) => count >= 0 ? count : throw WireChecks.Bad($"its count {count} is negative");

    static Proto.PeerStatus Write(RaftPeerStatus peer)
    {
        var written = new Proto.PeerStatus
        {
            Node = WireChecks.Node(peer.Node.Value).Value,
            Address = WireChecks.Address(peer.Address),
            State = peer.State switch
            {
                null => Proto.PeerState.Unspecified,
                RaftPeerState.Probe => Proto.PeerState.Probe,
                RaftPeerState.Replicate => Proto.PeerState.Replicate,
                RaftPeerState.Snapshot => Proto.PeerState.Snapshot,
                _ => throw WireChecks.Bad($"there is no peer state {peer.State}"),
            },
            Match = WireChecks.Index(peer.Match.Value, "match index").Value,
            Next = WireChecks.Index(peer.Next.Value, "next index").Value,
            Lag = Count(peer.Lag),
            InflightAppends = (int)Count(peer.InflightAppends),
            InflightBytes = Count(peer.InflightBytes),
            IsRepairing = peer.IsRepairing,
            WhyStopped = peer.WhyStopped ?? "",
        };
        if (peer.HeardAgo is { } heard) written.HeardUs = Micros(heard);
        if (peer.Transfer is { } transfer) written.Transfer = Write(transfer);
        if (peer.Release is { } release) written.Release = Write(release);
        return written;
    }

    static RaftPeerStatus Read(Proto.PeerStatus peer) =>
        new(WireChecks.Node(peer.Node), WireChecks.Address(peer.Address))
    {
        HeardAgo = peer.HasHeardUs ? Time(peer.HeardUs) : null,
        State = peer.State switch
        {
            Proto.PeerState.Unspecified => null,
            Proto.PeerState.Probe => RaftPeerState.Probe,
            Proto.PeerState.Replicate => RaftPeerState.Replicate,
            Proto.PeerState.Snapshot => RaftPeerState.Snapshot,
            _ => throw WireChecks.Bad($"there is no peer state {(int)peer.State}"),
        },
        Match = WireChecks.Index(peer.Match, "match index"),
        Next = WireChecks.Index(peer.Next, "next index"),
        Lag = Count(peer.Lag),
        InflightAppends = (int)Count(peer.InflightAppends),
        InflightBytes = Count(peer.InflightBytes),
        IsRepairing = peer.IsRepairing,
        WhyStopped = peer.WhyStopped.Length == 0 ? null : peer.WhyStopped,
        Transfer = peer.Transfer is { } transfer ? Read(transfer) : null,
        Release = peer.Release is { } release ? Read(release) : null,
    };

    static Proto.ReleaseStatus Write(RaftReleaseStatus release) =>
        new()
        {
            Number = release.Number ?? "",
            NewestFormat = release.NewestFormat,
            MachineVersion = release.MachineVersion,
        };

    static RaftReleaseStatus Read(Proto.ReleaseStatus release) =>
        new(release.Number.Length == 0 ? null : release.Number, release.NewestFormat, release.MachineVersion);

    static Proto.SnapshotTransfer Write(RaftSnapshotTransfer transfer) => new()
    {
        Peer = WireChecks.Node(transfer.Peer.Value).Value,
        Last = EntryFormat.Write(transfer.Last),
        Moved = Count(transfer.Moved),
        Stored = Count(transfer.Stored),
        Total = Count(transfer.Total),
    };

    static RaftSnapshotTransfer Read(Proto.SnapshotTransfer transfer) => new(
        WireChecks.Node(transfer.Peer), EntryFormat.Read(transfer.Last, "last entry"), Count(transfer.Moved),
        Count(transfer.Stored), Count(transfer.Total));

    static Proto.SnapshotStatus Write(RaftSnapshotStatus snapshot) => new()
    {
        Last = snapshot.Last is { } last ? EntryFormat.Write(last) : null,
        Bytes = Count(snapshot.Bytes),
        Taking = snapshot.Taking is { } taking ? EntryFormat.Write(taking) : null,
        Receiving = snapshot.Receiving is { } receiving ? Write(receiving) : null,
        Restoring = snapshot.IsRestoring,
        Trouble = snapshot.Trouble ?? "",
    };

    static RaftSnapshotStatus Read(Proto.SnapshotStatus snapshot) => new()
    {
        Last = snapshot.Last is { } last ? EntryFormat.Read(last, "last entry") : null,
        Bytes = Count(snapshot.Bytes),
        Taking = snapshot.Taking is { } taking ? EntryFormat.Read(taking, "last entry") : null,
        Receiving = snapshot.Receiving is { } receiving ? Read(receiving) : null,
        IsRestoring = snapshot.Restoring,
        Trouble = snapshot.Trouble is { Length: > 0 } trouble ? trouble : null,
    };

    static Proto.PendingStatus Write(RaftPendingStatus pending) => new()
    {
        Proposals = Count(pending.Proposals),
        ProposalBytes = Count(pending.ProposalBytes),
        Reads = Count(pending.Reads),
        Unapplied = Count(pending.Unapplied),
    };

    static RaftPendingStatus Read(Proto.PendingStatus pending) => new()
    {
        Proposals = Count(pending.Proposals),
        ProposalBytes = Count(pending.ProposalBytes),
        Reads = Count(pending.Reads),
        Unapplied = Count(pending.Unapplied),
    };

    static Proto.JournalStatus Write(RaftJournalStatus journal)
    {
        var written = new Proto.JournalStatus
        {
            Writes = Count(journal.Writes),
            MeanUs = Micros(journal.Mean),
            MaxUs = Micros(journal.Max),
            Failures = (int)Count(journal.Failures),
        };
        if (journal.WritingFor is { } writing) written.WritingUs = Micros(writing);
        if (journal.Trouble is { } trouble) written.Trouble = trouble;
        if (journal.FailingFor is { } failing) written.FailingUs = Micros(failing);
        if (journal.RetryIn is { } retry) written.RetryUs = Micros(retry);
        return written;
    }

    static RaftJournalStatus Read(Proto.JournalStatus journal) => new()
    {
        Writes = Count(journal.Writes),
        Mean = Time(journal.MeanUs),
        Max = Time(journal.MaxUs),
        WritingFor = journal.HasWritingUs ? Time(journal.WritingUs) : null,
        Failures = (int)Count(journal.Failures),
        Trouble = journal.HasTrouble ? journal.Trouble : null,
        FailingFor = journal.HasFailingUs ? Time(journal.FailingUs) : null,
        RetryIn = journal.HasRetryUs ? Time(journal.RetryUs) : null,
    };

    static Proto.RepairStatus Write(RaftRepairStatus repair)
    {
        var written = new Proto.RepairStatus
        {
            LeaderInformed = repair.IsLeaderInformed,
            ReplacingSnapshot = repair.IsReplacingSnapshot,
            Faults = Count(repair.Faults),
        };
        if (repair.FloorTerm is { } term) written.FloorTerm = WireChecks.Term(term.Value).Value;
        if (repair.FloorIndex is { } index) written.FloorIndex = WireChecks.Index(index.Value, "floor").Value;
        if (repair.LastFault is { } fault) written.LastFault = fault;
        return written;
    }

    static RaftRepairStatus Read(Proto.RepairStatus repair) => new()
    {
        FloorTerm = repair.HasFloorTerm ? WireChecks.Term(repair.FloorTerm) : null,
        FloorIndex = repair.HasFloorIndex ? WireChecks.Index(repair.FloorIndex, "floor") : null,
        IsLeaderInformed = repair.LeaderInformed,
        IsReplacingSnapshot = repair.ReplacingSnapshot,
        Faults = Count(repair.Faults),
        LastFault = repair.HasLastFault ? repair.LastFault : null,
    };

    static Proto.BootstrapStatus Write(RaftBootstrapStatus bootstrap)
    {
        var written = new Proto.BootstrapStatus
        {
            PreventedBy = Write(bootstrap.PreventedBy),
            OtherCluster = Write(bootstrap.OtherCluster),
            Storage = EntryFormat.Storage(bootstrap.Storage),
            IsNewGroup = bootstrap.IsNewGroup,
            OtherGroups = { bootstrap.OtherGroups.Select(group => group.Value) },
        };
        if (bootstrap.Waiting is { } waiting) written.Waiting = waiting;
        if (bootstrap.Checksum is { } checksum) written.Checksum = checksum;
        return written;
    }

    static RaftBootstrapStatus Read(Proto.BootstrapStatus bootstrap) => new()
    {
        Checksum = bootstrap.HasChecksum ? bootstrap.Checksum : null,
        PreventedBy = Read(bootstrap.PreventedBy),
        OtherCluster = Read(bootstrap.OtherCluster),
        Storage = EntryFormat.Storage(bootstrap.Storage),
        Waiting = bootstrap.HasWaiting ? bootstrap.Waiting : null,
        IsNewGroup = bootstrap.IsNewGroup,
        OtherGroups = [.. bootstrap.OtherGroups.Select(WireChecks.Group)],
    };

    static Proto.BootstrapStatus.Types.Node? Write(RaftMember? member) => member is { } node
        ? new() { Id = WireChecks.Node(node.Id.Value).Value, Address = WireChecks.Address(node.Address) }
        : null;

    static RaftMember? Read(Proto.BootstrapStatus.Types.Node? node) =>
        node is null ? null : new RaftMember(WireChecks.Node(node.Id), WireChecks.Address(node.Address));

    static Proto.Role Write(RaftRole role) => WireEnum<RaftRole, Proto.Role>.Write(role, "role");

    static RaftRole Read(Proto.Role role) => WireEnum<RaftRole, Proto.Role>.Read(role, "role");
}
