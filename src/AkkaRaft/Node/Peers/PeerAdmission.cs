namespace AkkaRaft.Node;

/// <summary><c>Dropped</c> is the reason for <c>status</c>, null if accepted; <c>Why</c> is for the log.</summary>
internal readonly record struct PeerVerdict(string? Dropped, string Why);

/// <summary>
/// Decides by a message's header whether this node accepts it. A node is identified by its id and its storage id (B71).
/// It belongs to one history: the recovery epoch, a fencing number, of the last bootstrap or forced recovery.
/// </summary>
internal sealed class PeerAdmission(NodeIdentity me, string dataPath)
{
    /// <summary>Nodes that refuse each other try again at least every ten seconds.</summary>
    static readonly TimeSpan OtherClusterIsRecentFor = TimeSpan.FromSeconds(30);

    readonly Dictionary<NodeId, StorageId> _storages = [];
    readonly HashSet<NodeId> _unnamed = [];

    // For each member, the incarnation whose handshake has shown an unsupported release.
    readonly Dictionary<NodeId, ulong> _unsupported = [];

    LogIndex _configurationIndex;
    ulong _recoveryEpoch;

    // The newest configuration under which a leader has replicated to this storage.
    LogIndex _replicatedUnder;

    RaftMember? _existingCluster;
    (RaftMember Node, TimeSpan At)? _otherCluster;

    /// <summary>The fingerprint of the initial members; 0 if this node joined later.</summary>
    public uint InitialMembers { get; } = me.FirstConfiguration.Members.IsEmpty ? 0 : me.FirstConfiguration.Fingerprint;

    /// <summary>The stored history; null if it follows from the configurations in the log.</summary>
    public ulong? History { get; set; }

    public bool HasData { get; set; }

    /// <inheritdoc cref="AcceptedAttempts.Follows" />
    public ulong? Attempt { get; set; }

    /// <summary>The configuration's index if it names this node with this storage, else 0.</summary>
    public LogIndex NamedBy { get; private set; }

    /// <summary>Whether this node is an initial member, or the configuration names its storage.</summary>
    public bool IsNamed => InitialMembers != 0 || NamedBy != LogIndex.Zero;

    /// <summary>
    /// The history of this node's data. An empty node has none until the configuration names it, unless it is an
    /// initial member or has accepted a bootstrap.
    /// </summary>
    public ulong? OwnHistory => HasData ? History ?? _recoveryEpoch : IsNamed ? _recoveryEpoch : Attempt;

    public void Follow(LogIndex index, Configuration configuration)
    {
        _configurationIndex = index;
        _recoveryEpoch = configuration.RecoveryEpoch;
        NamedBy = configuration.Find(me.Node)?.Storage == me.Storage ? index : LogIndex.Zero;
        _storages.Clear();
        _unnamed.Clear();
        foreach (var member in configuration.Members)
        {
            if (member.Storage is { } storage) _storages.Add(member.Id, storage);
            else _unnamed.Add(member.Id);
        }
    }

    public StorageId? StorageOf(NodeId node) => _storages.TryGetValue(node, out var storage) ? storage : null;

    /// <summary>Whether the configuration does not name the member's storage yet.</summary>
    public bool IsUnnamed(PeerHeader sender) => _unnamed.Contains(sender.From);

    /// <summary>The last unsupported release reads the oldest supported format, so no header gives it away.</summary>
    public void OnHandshake(Handshake handshake)
    {
        var header = handshake.Header;
        // A handshake that only tells the sender's history has neither a release nor a state.
        if (handshake is not { State: BuildState.Unreported, Release: not null } || !IsOfGroup(header)) return;
        if (_unsupported.Count >= Configuration.MaxMembers) _unsupported.Clear();
        _unsupported[header.From] = header.Incarnation;
    }

    public PeerVerdict Of(PeerHeader header)
    {
        var (kind, other) = header.Cluster != me.Cluster ? ("of another cluster", $"of cluster \"{header.Cluster}\"")
            : header.Group != me.Group ? ("of another group", $"of group \"{header.Group}\"")
            : header.To != me.Node ? ("for another node", $"for node \"{header.To}\"")
            : header.From == me.Node ? ("of this node's own id", "of a node with this node's own id")
            : HasOtherInitialMembers(header)
                ? ("of other founders", "of a node whose cluster was bootstrapped with a different list of members")
            : ("", "");
        if (kind.Length > 0)
        {
            return new(kind, $"A message {other}, sent by node \"{header.From}\" at {header.FromAddress}, was dropped: "
                + $"this is node \"{me.Node}\" of group \"{me.Group}\" in cluster \"{me.Cluster}\", bootstrapped with "
                + $"{me.FirstConfiguration}. Check addresses, cluster id and the list of members on both sides: the "
                + "list must be identical on every node.");
        }

        if (header.HighestFormat < Formats.Oldest
            || (_unsupported.TryGetValue(header.From, out var incarnation) && incarnation == header.Incarnation))
        {
            return new(RaftDroppedMessages.OfUnsupportedRelease(header.From),
                $"{MessageOf(header)} was dropped: that node runs {UnsupportedRelease.Name}, which cannot be in one "
                + $"group with this one. {UnsupportedRelease.UpgradeNodes}");
        }

        if (IsOfOtherHistory(header))
        {
            var own = OwnHistory ?? 0;
            var (here, there) = (Configuration.IsRecovery(own), Configuration.IsRecovery(header.RecoveryEpoch));
            if (!here && !there)
            {
                return new(RaftDroppedMessages.OfOtherHistory(header.From),
                    $"{MessageOf(header)} was dropped: the two nodes belong to different bootstraps of group "
                    + $"\"{me.Group}\". While a cluster forms, that passes. If all initial members have lost their "
                    + "data, there are two clusters: keep one, and empty the folders of the other.");
            }

            var leftBehind = !there ? $"Node \"{header.From}\""
                : !here ? "This node"
                : "The node that was left behind";
            return new(RaftDroppedMessages.OfOtherHistory(header.From),
                $"{MessageOf(header)} was dropped: group \"{me.Group}\" of cluster \"{me.Cluster}\" was recovered or "
                + "restored, and the two nodes have different histories since then (the epoch there is "
                + $"{EpochText(header.RecoveryEpoch)}, here {EpochText(own)}). {leftBehind} must not continue with its "
                + "data: empty its folder, start it with akka.raft.join = on, and add it to the members of the other "
                + "one.");
        }

        if (header.ToStorage is { } meant && meant != me.Storage)
        {
            return new("for another storage",
                $"{MessageOf(header)} was dropped: it is meant for node \"{me.Node}\" with storage {meant}, and this "
                + $"one has storage {me.Storage}. Its disk was wiped, or its name is used twice, or the sender has "
                + "not heard yet that it was removed and added again.");
        }

        if (StorageInsteadOf(header) is { } known)
        {
            return new("of another storage",
                $"{MessageOf(header)}, with storage {header.FromStorage}, was dropped: that name has belonged to "
                + $"storage {known} since entry {_configurationIndex}. Its disk was wiped, or its name is used twice. "
                + $"Remove node \"{header.From}\" from the members and add it again with an empty folder.");
        }

        return default;
    }

    /// <summary>
    /// Whether this is the first message to show an empty initial member that its cluster already exists (<see
    /// cref="Bootstrapping"/>). A sender that joined later has no fingerprint, and proves that as well.
    /// </summary>
    public bool RevealsExistingCluster(PeerHeader header, TimeSpan now)
    {
        if (!header.HasData || InitialMembers == 0 || header.InitialMembers == InitialMembers || !IsOfGroup(header))
            return false;
        if (HasOtherInitialMembers(header)) _otherCluster = (new RaftMember(header.From, header.FromAddress), now);
        if (HasData || _existingCluster is not null) return false;
        _existingCluster = new RaftMember(header.From, header.FromAddress);
        return true;
    }

    public RaftBootstrapStatus BootstrapAt(TimeSpan now) => new()
    {
        Checksum = InitialMembers == 0 ? null : InitialMembers,
        PreventedBy = HasData ? null : _existingCluster,
        OtherCluster = _otherCluster is var (node, at) && now - at < OtherClusterIsRecentFor ? node : null,
    };

    /// <summary>A newcomer without an epoch has no history yet, and sends only replies.</summary>
    public bool IsOfOtherHistory(PeerHeader header) =>
        OwnHistory is { } own && header.RecoveryEpoch != own && header is not { IsNewcomer: true, RecoveryEpoch: 0 };

    /// <summary>Whether the sender needs this node's history, to log why it is refused.</summary>
    public bool NeedsOwnHistory(PeerHeader header) =>
        IsOfGroup(header) && (IsOfOtherHistory(header) || HasOtherInitialMembers(header));

    /// <summary>The storage id that the committed configuration has instead of the sender's.</summary>
    public StorageId? CommittedStorageInsteadOf(PeerHeader header, LogIndex index, Configuration committed) =>
        IsOfGroup(header) && header.To == me.Node && StorageInsteadOf(header) is not null
        && header.Configuration <= index
        && committed.Find(header.From)?.Storage is { } known && known != header.FromStorage ? known : null;

    /// <summary>Once a leader has addressed this storage, a peer that names another one is lagging.</summary>
    public void OnAccepted(PeerHeader leader, RaftMessage message)
    {
        if (message is AppendEntries or InstallSnapshot && leader.ToStorage == me.Storage)
            _replicatedUnder = LogIndex.Max(_replicatedUnder, leader.Configuration);
    }

    /// <summary>
    /// The error if the group was recovered without this node. A mistaken recovery must not stop a live majority, not
    /// even during an election.
    /// </summary>
    public RaftNodeException? WhyLeftBehind(PeerHeader header, bool isOfLivingMajority)
    {
        var isLeftBehind = (HasData || IsNamed) && !Configuration.IsRecovery(OwnHistory!.Value)
            && Configuration.IsRecovery(header.RecoveryEpoch) && !HasOtherInitialMembers(header)
            && IsOfGroup(header) && header.To == me.Node;
        if (!isLeftBehind || isOfLivingMajority) return null;
        return new RaftNodeException(RaftNodeFailure.RecoveredWithoutIt,
            $"Node \"{me.Node}\" stops: group \"{me.Group}\" of cluster \"{me.Cluster}\" was recovered without it, "
            + $"according to node \"{header.From}\" at {header.FromAddress} (recovery {header.RecoveryEpoch:x16}), and "
            + $"no earlier leader is heard. The data here ({dataPath}) belongs to the group before the recovery, and "
            + "must not be mixed with newer data. Nothing was changed. Keep a copy of the entire data-dir if you may "
            + "need something in it; then empty this group's folder, start the node with akka.raft.join = on, and add "
            + $"it again. If the recovery was a mistake, stop node \"{header.From}\" before you start this one again.");
    }

    /// <summary>
    /// The error if this node's id now belongs to another storage id. While this node has a leader, a peer that claims
    /// so is lagging, even with a higher index: after a start from a snapshot it reports the snapshot's.
    /// </summary>
    public RaftNodeException? WhyReplaced(IdentityRefused refused, bool hasLeader, LogIndex effective)
    {
        var header = refused.Header;
        var isForMe = IsOfGroup(header) && header.To == me.Node && header.ToStorage == me.Storage;
        var lags = hasLeader || refused.Index <= LogIndex.Max(effective, _replicatedUnder);
        // In another history the node id may have another storage id.
        if (!isForMe || lags || refused.Storage == me.Storage || IsOfOtherHistory(header)) return null;
        return new RaftNodeException(RaftNodeFailure.StorageReplaced,
            $"Node \"{me.Node}\" stops: in cluster \"{me.Cluster}\" its name has belonged to storage {refused.Storage} "
            + $"since entry {refused.Index}, according to node \"{header.From}\" at {header.FromAddress}, but the "
            + $"storage here is {me.Storage} ({dataPath}). Its disk was wiped, or another node uses the name, or this "
            + "node was removed and its name given to another one. This storage lacks what the other one had "
            + "acknowledged, so this node must not vote in its place. Nothing was changed. Remove the node from the "
            + "members and add it again with an empty folder, or give it a name of its own.");
    }

    /// <summary>
    /// The configured storage id, if the sender has another one and no newer configuration: a sender with a newer one
    /// may know better.
    /// </summary>
    StorageId? StorageInsteadOf(PeerHeader header) =>
        StorageOf(header.From) is { } storage && storage != header.FromStorage
        && header.Configuration <= _configurationIndex
            ? storage
            : null;

    bool IsOfGroup(PeerHeader header) => header.Cluster == me.Cluster && header.Group == me.Group;

    /// <summary>Clusters with different initial members could undo each other's acknowledged writes.</summary>
    bool HasOtherInitialMembers(PeerHeader header) =>
        header.InitialMembers != 0 && InitialMembers != 0 && header.InitialMembers != InitialMembers;

    static string MessageOf(PeerHeader header) => $"A message of node \"{header.From}\" at {header.FromAddress}";

    static string EpochText(ulong recovery) => recovery == 0 ? "none" : $"{recovery:x16}";
}
