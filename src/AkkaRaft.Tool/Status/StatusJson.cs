using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaRaft.Model;

namespace AkkaRaft.Tool;

/// <summary>Nodes' status as JSON: <c>_ms</c> is milliseconds, <c>_bytes</c> bytes, null unknown.</summary>
public static class StatusJson
{
    /// <summary>All nodes, unreachable ones with <c>"answers":false</c>, and the group's indexes.</summary>
    public static JsonObject Status(RaftDiagnosis told)
    {
        ArgumentNullException.ThrowIfNull(told);
        var nodes = told.Explanations.Select(answer => (answer.Status.Node, Json: Of(answer)))
            .Concat(told.Silent.Select(silent => (silent.Node,
                Json: new JsonObject
                    { ["node"] = silent.Node.Value, ["address"] = silent.Address, ["answers"] = false })))
            .OrderBy(node => node.Node).Select(node => (JsonNode)node.Json);
        return new JsonObject
            { ["nodes"] = new JsonArray([.. nodes]), ["indexes"] = Array(GroupIndex.AllOf(told), Of) };
    }

    /// <summary>The verdicts of <c>explain</c> with causes and evidence, and each node's status.</summary>
    public static JsonObject Diagnosis(RaftDiagnosis told)
    {
        ArgumentNullException.ThrowIfNull(told);
        return new JsonObject
        {
            ["well"] = told.IsWell,
            ["no_leader"] = Of(told.NoLeader),
            ["commit_stuck"] = Of(told.CommitStuck),
            ["odd_nodes"] = Of(told.OddNodes),
            ["holds"] = Array(told.Holds, Of),
            ["nodes"] = Status(told)["nodes"]!.DeepClone(),
        };
    }

    internal static JsonObject Of(RaftHold hold) => new()
        { ["kind"] = hold.KindName, ["subject"] = hold.Subject, ["reason"] = hold.Reason, ["remedy"] = hold.Remedy };

    static JsonObject Of(RaftAnswer answer) => new()
    {
        ["verdict"] = answer.Verdict,
        ["findings"] = Array(answer.Findings, finding => new JsonObject
        {
            ["cause"] = Name(finding.Cause),
            ["verdict"] = finding.Verdict,
            ["what"] = finding.What,
            ["to_do"] = finding.ToDo,
            ["evidence"] = Array(finding.Evidence,
                fact => new JsonObject { ["node"] = fact.Node.Value, ["fact"] = fact.Fact }),
        }),
    };

    static JsonObject Of(RaftExplanation told)
    {
        var status = told.Status;
        return new JsonObject
        {
            ["node"] = status.Node.Value,
            ["address"] = status.Address,
            ["answers"] = true,
            ["why_stopped"] = told.WhyStopped,
            ["cluster"] = status.Cluster?.Value,
            ["group"] = status.Group?.Value,
            ["role"] = Name(status.Role),
            ["term"] = status.Term.Value,
            ["leader"] = status.Leader?.Value,
            ["leader_heard_ms"] = Ms(status.LeaderHeardAgo),
            ["leaderless_ms"] = Ms(status.Leaderless?.For),
            ["cut_off_from"] = status.Leaderless?.CutOffFrom?.Value,
            ["clock_skew_ms"] = Ms(status.Clock.Skew),
            ["heap"] = status.Resources.HeapLimit == 0 ? null : new JsonObject
                { ["used_bytes"] = status.Resources.HeapBytes, ["limit_bytes"] = status.Resources.HeapLimit },
            ["disk"] = status.Resources.DiskBytes == 0 ? null : new JsonObject
                { ["free_bytes"] = status.Resources.DiskFreeBytes, ["size_bytes"] = status.Resources.DiskBytes },
            ["plain_peers"] = new JsonArray([.. status.PlainPeers.Select(host => JsonValue.Create(host))]),
            ["started_at"] = status.StartedAt?.ToString("yyyy-MM-ddTHH:mm:ss.fffZ",
                System.Globalization.CultureInfo.InvariantCulture),
            ["uptime_ms"] = Ms(status.Uptime),
            ["base_index"] = status.BaseIndex.Value,
            ["last_entry"] = Of(status.LastEntry),
            ["durable_index"] = status.DurableIndex.Value,
            ["commit_index"] = status.CommitIndex.Value,
            ["applied_index"] = status.AppliedIndex.Value,
            ["peers"] = Array(status.Peers, Of),
            ["snapshot"] = Of(status.Snapshot),
            ["pending"] = new JsonObject
            {
                ["proposals"] = status.Pending.Proposals,
                ["proposal_bytes"] = status.Pending.ProposalBytes,
                ["reads"] = status.Pending.Reads,
                ["unapplied"] = status.Pending.Unapplied,
            },
            ["journal"] = new JsonObject
            {
                ["writes"] = status.Journal.Writes,
                ["mean_ms"] = Ms(status.Journal.Mean),
                ["max_ms"] = Ms(status.Journal.Max),
                ["writing_ms"] = Ms(status.Journal.WritingFor),
                ["failures"] = status.Journal.Failures,
                ["trouble"] = status.Journal.Trouble,
                ["failing_ms"] = Ms(status.Journal.FailingFor),
                ["retry_ms"] = Ms(status.Journal.RetryIn),
            },
            ["repair"] = Of(status.Repair),
            ["actions"] = new JsonObject
            {
                ["timers"] = status.Actions.Timers,
                ["held_timers"] = status.Actions.HeldTimers,
                ["outbox_messages"] = status.Actions.OutboxMessages,
                ["held_messages"] = status.Actions.HeldMessages,
                ["failed_messages"] = status.Actions.FailedMessages,
                ["outbox_full"] = status.Actions.IsOutboxFull,
                ["outbox_half_full"] = status.Actions.IsOutboxHalfFull,
                ["needed_key_bytes"] = status.Actions.NeededKeyBytes,
                ["changes"] = status.Actions.Changes,
            },
            ["projections"] = Array(status.Projections, projection => new JsonObject
            {
                ["name"] = projection.Name,
                ["journal"] = projection.Journal,
                ["offset"] = projection.Offset,
                ["event_age_ms"] = projection.EventAgeMs > 0 ? projection.EventAgeMs : null,
                ["declared"] = projection.IsDeclared,
                ["held"] = projection.ToHold() is not null,
            }),
            ["machine"] = new JsonObject
            {
                ["condition"] = Name(status.Machine.Condition),
                ["trouble"] = status.Machine.Trouble,
                ["standby"] = status.Machine.Standby,
            },
            ["state_check"] = new JsonObject
            {
                ["checked_at"] = status.StateCheck.CheckedAt.Value,
                ["equal_at"] = status.StateCheck.EqualAt.Value,
                ["divergence"] = ReplicaCommands.JsonOf(status.StateCheck.Divergence),
            },
            ["bootstrap"] = new JsonObject
            {
                ["checksum"] = status.Bootstrap.Checksum?.ToString("x8", CultureInfo.InvariantCulture),
                ["prevented_by"] = status.Bootstrap.PreventedBy?.ToString(),
                ["other_cluster"] = status.Bootstrap.OtherCluster?.ToString(),
            },
            ["release"] = Of(status.Release),
            ["upgrade"] = status.Upgrade is not { } upgrade ? null : new JsonObject
            {
                ["format"] = upgrade.Format,
                ["machine_version"] = upgrade.MachineVersion,
                ["transactional"] = upgrade.IsTransactional,
                ["held_up"] = Array(upgrade.HeldUp, waiting => (JsonNode)waiting!),
            },
            ["dropped"] = Array(status.Dropped,
                dropped => new JsonObject { ["reason"] = dropped.Reason, ["count"] = dropped.Count }),
            ["obstacle"] = Name(told.Obstacle),
            ["voters"] = Array(told.Voters, voter => (JsonNode)voter.Value!),
            ["last_campaign"] = told.LastCampaign is { } campaign ? Of(campaign) : null,
            ["commit"] = told.Commit is { } commit ? Of(commit) : null,
        };
    }

    static JsonObject Of(GroupIndex index) => new()
    {
        ["table"] = index.Status.Table,
        ["name"] = index.Status.Name,
        ["kind"] = Name(index.Status.Kind),
        ["ready"] = index.Status.IsReady && !index.AwaitsLeader,
        ["awaits_leader"] = index.AwaitsLeader,
        ["percent"] = index.Status.Percent,
        ["entries"] = index.Status.Entries,
        ["bytes"] = index.Status.Bytes,
        ["duplicates"] = index.IsFromLeader ? index.Status.Duplicates : null,
        ["unindexed_rows"] = index.IsFromLeader ? index.Status.UnindexedRows : null,
        ["held"] = index.Status.IsHeld,
    };

    static JsonObject Of(RaftPeerStatus peer) => new()
    {
        ["node"] = peer.Node.Value,
        ["address"] = peer.Address,
        ["heard_ms"] = Ms(peer.HeardAgo),
        ["state"] = peer.State is { } state ? Name(state) : null,
        ["match_index"] = peer.Match.Value,
        ["next_index"] = peer.Next.Value,
        ["lag"] = peer.Lag,
        ["inflight_appends"] = peer.InflightAppends,
        ["inflight_bytes"] = peer.InflightBytes,
        ["transfer"] = peer.Transfer is { } transfer ? Of(transfer) : null,
        ["repairing"] = peer.IsRepairing,
        ["why_stopped"] = peer.WhyStopped,
        ["release"] = Of(peer.Release),
    };

    static JsonObject Of(RaftRepairStatus repair) => new()
    {
        ["repairing_log"] = repair.IsRepairingLog,
        ["floor_term"] = repair.FloorTerm?.Value,
        ["floor_index"] = repair.FloorIndex?.Value,
        ["leader_informed"] = repair.IsLeaderInformed,
        ["replacing_snapshot"] = repair.IsReplacingSnapshot,
        ["faults"] = repair.Faults,
        ["last_fault"] = repair.LastFault,
    };

    static JsonObject? Of(RaftReleaseStatus? release) => release is null ? null : new()
    {
        ["number"] = release.Number, ["newest_format"] = release.NewestFormat,
        ["machine_version"] = release.MachineVersion, ["build"] = release.Build,
    };

    static JsonObject Of(RaftSnapshotStatus snapshot) => new()
    {
        ["last_entry"] = snapshot.Last is { } last ? Of(last) : null,
        ["bytes"] = snapshot.Bytes,
        ["taking"] = snapshot.Taking is { } taking ? Of(taking) : null,
        ["receiving"] = snapshot.Receiving is { } receiving ? Of(receiving) : null,
        ["restoring"] = snapshot.IsRestoring,
        ["trouble"] = snapshot.Trouble,
    };

    static JsonObject Of(RaftSnapshotTransfer transfer) => new()
    {
        ["peer"] = transfer.Peer.Value,
        ["last_entry"] = Of(transfer.Last),
        ["moved_bytes"] = transfer.Moved,
        ["stored_bytes"] = transfer.Stored,
        ["total_bytes"] = transfer.Total,
    };

    static JsonObject Of(RaftCampaign campaign) => new()
    {
        ["rehearsal"] = campaign.IsRehearsal,
        ["term"] = campaign.Term.Value,
        ["began_ms"] = Ms(campaign.BeganAgo),
        ["answers"] = Array(campaign.Answers, answer => new JsonObject
        {
            ["voter"] = answer.Voter.Value, ["answer"] = Name(answer.Answer), ["term"] = answer.Term.Value,
                ["ago_ms"] = Ms(answer.Ago),
        }),
    };

    static JsonObject Of(RaftCommitEvidence commit) => new()
    {
        ["no_op_index"] = commit.NoOp.Value,
        ["stored"] = Array(commit.Stored,
            log => new JsonObject { ["voter"] = log.Voter.Value, ["index"] = log.Index.Value }),
        ["on_majority"] = Of(commit.OnMajority),
        ["majority_heard_ms"] = Ms(commit.MajorityHeardAgo),
        ["first_uncommitted"] = commit.FirstUncommitted is { } first ? Of(first) : null,
        ["waiting_ms"] = Ms(commit.WaitingFor),
        ["commit_rose_ms"] = Ms(commit.CommitRoseAgo),
    };

    static JsonObject Of(EntryId entry) => new() { ["index"] = entry.Index.Value, ["term"] = entry.Term.Value };

    static JsonArray Array<T>(IEnumerable<T> all, Func<T, JsonNode> one) => new([.. all.Select(one)]);

    static double? Ms(TimeSpan? time) => time?.TotalMilliseconds;

    static string Name<T>(T value) where T : struct, Enum =>
        JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());
}
