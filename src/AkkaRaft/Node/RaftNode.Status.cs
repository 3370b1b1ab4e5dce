using Akka.Actor;
using AkkaRaft.Events;

namespace AkkaRaft.Node;

/// <summary>Status, explanation and events for operators.</summary>
internal sealed partial class RaftNode
{
    readonly Instant _startedAt;

    JournalLatency _latency;

    RaftStatus Status
    {
        get
        {
            var now = Now;
            var status = _core is { State: var state }
                ? StatusReport.Of(StateName, state, now.Monotonic, peer => _peers!.HeardAt(peer))
                : new RaftStatus(_settings.NodeId, StateName, Term.Zero, null, EntryId.Zero, LogIndex.Zero,
                    LogIndex.Zero, LogIndex.Zero);
            return status with
            {
                Peers = [.. status.Peers.Select(peer => peer with
                {
                    Address = _peers?.AddressOf(peer.Node) ?? peer.Address,
                    Release = _peers?.ReleaseOf(peer.Node, _agreement!.ToldBy(peer.Node)),
                })],
                Cluster = _settings.ClusterId,
                Group = _settings.GroupId,
                Address = _address,
                StartedAt = DateTimeOffset.FromUnixTimeMilliseconds(_startedAt.Utc.ToUnixTimeMilliseconds()),
                Uptime = now.Monotonic - _startedAt.Monotonic,
                Release = new RaftReleaseStatus(RaftReleaseStatus.Current, Formats.Newest,
                    _agreement?.Mine.Version ?? 0),
                Upgrade = _core is null ? null : Upgrade(_core.State),
                Snapshot = status.Snapshot with { Trouble = _snapshotTrouble },
                Journal = _trouble.AddTo(_latency.StatusAt(now.Monotonic), now.Monotonic),
                Repair = status.Repair with
                {
                    Faults = _repairs.Faults,
                    LastFault = _repairs.LastFault is { } fault ? JournalTrouble.Describe($"{fault}", null) : null,
                },
                Bootstrap = _admission?.BootstrapAt(now.Monotonic) ?? RaftBootstrapStatus.None,
                Dropped = _peers is null
                    ? []
                    : [.. _peers.Dropped.OrderBy(kind => kind.Key, StringComparer.Ordinal)
                        .Select(kind => new RaftDroppedMessages(kind.Key, kind.Value))],
            };
        }
    }

    RaftUpgradeStatus Upgrade(NodeState state)
    {
        var format = state.LastMoment.Format;
        List<string> heldUp = [];
        if (state.Role == RaftRole.Leader)
        {
            if (FormatSwitch.HeldUp(state) is { } why) heldUp.Add(why);
            if (format >= Formats.Upgrades) heldUp.AddRange(_agreement!.HeldUp(state.Configuration));
        }

        return new RaftUpgradeStatus(format, _agreement!.Version) { HeldUp = heldUp };
    }

    RaftExplanation Explanation => _core is { State: var state }
        ? ExplanationReport.Of(Status, state, Now)
        : new RaftExplanation(Status)
            { ElectionTimeoutMin = _settings.ElectionTimeoutMin, ElectionTimeoutMax = _settings.ElectionTimeoutMax };

    void Publish(RaftEvent happened)
    {
        var told = happened with
        {
            Cluster = _settings.ClusterId, Group = _settings.GroupId, Node = _settings.NodeId, At = Now.Utc,
        };
        _options.Activity.Note(told);
        Context.System.EventStream.Publish(told);
    }
}
