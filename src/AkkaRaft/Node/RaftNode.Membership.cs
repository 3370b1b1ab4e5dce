using Akka.Actor;
using Akka.Event;
using AkkaRaft.Journals;
using AkkaRaft.Protocol;

namespace AkkaRaft.Node;

/// <summary>Members' addresses, and the storage behind each name.</summary>
internal sealed partial class RaftNode
{
    /// <summary>Without a leader for so long, a node is not part of a living majority.</summary>
    const int ElectionsBeforeGivingUp = 4;

    // By the core's request id.
    readonly Dictionary<long, (IActorRef Client, long RequestId)> _changes = [];

    long _lastChange;
    Configuration? _followed;
    Configuration? _told;
    bool _toldRemoved;
    int _toldFormat;
    TimeSpan? _movedAt;

    // Confirmed by the log journal.
    ulong? _keptHistory;

    /// <summary>Runs before the effects of a step, so that messages go to the members that it decided on.</summary>
    /// <returns>Whether <see cref="TellConfiguration"/> has something to report.</returns>
    bool FollowConfiguration()
    {
        var state = _core!.State;
        var isOther = !ReferenceEquals(_followed, state.Configuration);
        if (isOther)
        {
            _followed = state.Configuration;
            _admission!.Follow(state.Configurations.EffectiveIndex, _followed);
            _peers!.Follow(_followed, Now.Monotonic);
            // A recovered node votes alone, and takes its configuration's history. Larger configurations in its log may
            // be of a history in which it had no part.
            var isSurvivor = _followed.Voters is [var only] && only.Id == _settings.NodeId && _admission.IsNamed;
            if (isSurvivor && _admission.History is not null && state.Repair is null) Keep(_followed.RecoveryMark);
        }

        _admission!.HasData = state.Log.Last != EntryId.Zero || state.Repair is not null;
        return isOther || state.IsRemoved != _toldRemoved;
    }

    void TellConfiguration()
    {
        if (_core?.State is not { } state) return;
        if (!ReferenceEquals(_told, state.Configuration))
        {
            _told = state.Configuration;
            var configuration = RaftConfiguration.Of(state.Configurations.EffectiveIndex, state.Configuration,
                state.CommitIndex);
            _log.Info("node {0}: goes by the configuration of index {1}: {2}", _settings.NodeId, configuration.Index,
                configuration);
            Publish(new Events.ConfigurationChanged(configuration));
        }

        if (state.IsRemoved == _toldRemoved) return;
        _toldRemoved = state.IsRemoved;
        if (!_toldRemoved) return;
        _log.Warning("node {0}: this node was removed from group {1}, and no longer votes or leads. Stop it; its data "
            + "folder is no longer needed.",
            _settings.NodeId, _settings.GroupId);
        Publish(new Events.NodeRemoved());
    }

    // This node may know a new address before the log has it.
    IReadOnlyList<RaftMember> KnownMembers =>
        _core is { State.Configuration: var configuration }
        ? [.. configuration.Members.Select(member => new RaftMember(member.Id,
            _peers!.PlaceOf(member.Id) ?? member.Address))]
        : [];

    void TellOfMembership()
    {
        var configuration = _core!.State.Configuration;
        if (configuration.Members.IsEmpty)
            _log.Info("node {0}: it belongs to no group yet, and waits until the members of one add it as {0}={1}",
                _settings.NodeId, _address);
        else if (configuration.Find(_settings.NodeId) is null && !_core.State.IsRemoved)
            _log.Info("node {0}: according to its log, this node is not a member of the group. It waits for a leader; "
                + "if it was removed, stop it",
                _settings.NodeId);
        else if (configuration.Find(_settings.NodeId) is { } moved
            && _hints.Moved.Contains(new MovedMember(moved.Id, moved.Address, _address)))
            _log.Info("node {0}: its address is {1}; the log has {2} until a leader writes the addresses that were "
                + "changed while there was no leader",
                _settings.NodeId, _address, moved.Address);
        else if (configuration.Find(_settings.NodeId) is { } self && self.Address != _address
            && Notices.Of(Context.System).IsNew($"{_settings.GroupId}/{_settings.NodeId} at {_address}, not "
            + $"{self.Address}"))
            _log.Warning("node {0}: its address is {1}, but the log has {2}. Members that this node reaches find it; "
                + "clients and restarted members do not, until its address is changed: members move {0}={1}, or "
                + "RaftClient.MoveMember.",
                _settings.NodeId, _address, self.Address);
    }

    /// <summary>The group cannot go back, so operators must see the change.</summary>
    void TellFormat()
    {
        var format = _core!.State.LastMoment.Format;
        if (format > _toldFormat && _toldFormat > 0)
            _log.Info("node {0}: the group now uses format {1}; releases that do not read it can no longer open this "
                + "node's data (docs/formats.md)",
                _settings.NodeId, format);
        _toldFormat = format;
    }

    /// <summary>
    /// Members moved while there was no leader. The next leader writes their new addresses to the log, each once the
    /// member has spoken from there.
    /// </summary>
    void SettleMoves()
    {
        var state = _core!.State;
        if (state.Configurations.EffectiveIndex > state.CommitIndex) return;   // it may be taken back
        var configuration = state.Configuration;
        List<MovedMember> open = [.. _hints.Moved.Where(moved => configuration.Find(moved.Id)?.Address == moved.From)];
        if (open.Count < _hints.Moved.Count) KeepMoves(open);

        if (state.Role != RaftRole.Leader || configuration.IsJoint) return;
        if (Now.Monotonic - _movedAt < _settings.GreetingInterval) return;
        var found = open.Where(moved => _peers!.AddressOf(moved.Id) == moved.To)
            .ToDictionary(moved => moved.Id, moved => moved.To);
        if (found.Count == 0) return;
        _movedAt = Now.Monotonic;
        _log.Info("node {0}: writes the new addresses of members to the log: {1}",
            _settings.NodeId, string.Join(", ", found.Select(member => $"{member.Key}={member.Value}")));
        var next = configuration.With(member =>
            found.TryGetValue(member.Id, out var address) ? member with { Address = address } : member);
        // If the change fails, a later tick proposes it again.
        Step(new ChangeMembership(++_lastChange, next.Voters, next.Learners)
        {
            Expected = state.Configurations.EffectiveIndex,
        });
    }

    void KeepMoves(IReadOnlyList<MovedMember> open)
    {
        _hints.Moved = open;
        try
        {
            _options.Addresses!.Store(open);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Harmless: a stored move is void once the log no longer has its old address.
            _log.Warning("node {0}: the log has the new addresses of its members, but the file that had them before "
                + "cannot be updated: {1}",
                _settings.NodeId, failure.Message);
        }
    }

    void OnMembershipRequest(MembershipRequest request)
    {
        _changes.Add(++_lastChange, (Sender, request.RequestId));
        Step(new ChangeMembership(_lastChange, request.Voters, request.Learners)
            { Expected = request.Expected, Joint = request.Joint, Force = request.Force });
    }

    void OnMembershipEnded(MembershipEnded ended)
    {
        if (_changes.Remove(ended.RequestId, out var asker))
            asker.Client.Tell(new MembershipReply(_settings.NodeId, Leader, asker.RequestId, ended.Outcome, ended.Index,
                ended.Why), Self);
    }

    /// <summary>Only the other nodes know what became of the changes.</summary>
    void EndMembershipRequests(string why)
    {
        foreach (var (client, requestId) in _changes.OrderBy(pair => pair.Key).Select(pair => pair.Value))
            client.Tell(new MembershipReply(_settings.NodeId, Nobody, requestId, MembershipOutcome.Interrupted,
                LogIndex.Zero, why), Self);
        _changes.Clear();
        _followed = null;
    }

    /// <summary>
    /// The leader that feeds an empty node decides the history of its data. Entries may not show it: those of a
    /// recovered group begin before the recovery. So the log journal stores the history ahead of the first entry. A
    /// snapshot goes to another journal and must wait for that; the leader sends it again.
    /// </summary>
    bool MayFeed(PeerHeader leader, RaftMessage message)
    {
        if (message is not (AppendEntries or InstallSnapshot) || _admission!.HasData || _admission.IsNamed) return true;
        Keep(leader.RecoveryMark);
        return message is AppendEntries || _keptHistory == _admission.History;
    }

    // Without a recovery, the configurations say the same.
    void Keep(ulong history)
    {
        if ((_admission!.History ?? 0) == history) return;
        _admission.History = history;
        _children.LogJournal.Tell(new KeepHistory(history));
    }

    /// <summary>A refused sender may have to hear why. An answer gets no greeting back.</summary>
    bool Accepts(PeerHeader header, bool isAnswer = false)
    {
        var state = _core!.State;
        var now = Now.Monotonic;
        if (_admission!.IsNewsOfCluster(header, now))
        {
            var news = $"it does not bootstrap a cluster, because node {header.From} at {header.FromAddress} already "
                + $"has data of group {header.Group} in cluster {header.Cluster}";
            // A member that joined may be of this node's own cluster, whose leader is about to speak.
            if (header.Founders == 0) _log.Info("node {0}: {1}. It waits for a leader", _settings.NodeId, news);
            else _log.Warning("node {0}: {1}. {2}", _settings.NodeId, news, ClustersDiagnosis.InsteadOfBootstrap);
            Step(new ClusterHeard());
        }

        if (_admission.Of(header) is { Dropped: { } kind, Why: var why })
        {
            _peers!.Drop(kind, why);
            if (!isAnswer) _peers.TellHistory(header, now, Self);
            var (index, committed) = state.Configurations.CommittedWithIndex(state.CommitIndex);
            if (_admission.StorageToTell(header, index, committed) is { } known)
                _peers.Refuse(header, known, index, now, Self);
            return false;
        }

        _peers!.Hear(header, now);
        if (_peers.IsNewsOfFormats(header)) Step(new ReadsFormat(header.From, header.Reads));
        var isFounder = MemberStorages.IsFounding(state) && _admission.IsUnnamed(header);
        if (isFounder && !(state.MetFounders.TryGetValue(header.From, out var met) && met == header.FromStorage))
            Step(new FounderSeen(header.From, header.FromStorage));
        return true;
    }

    RaftNodeException? WhyLeftBehind(PeerHeader header) => _admission!.WhyLeftBehind(header, isOfLivingMajority:
        _core!.State.LeaderIsAlive
        || Now.Monotonic - _core.State.LeaderContact < ElectionsBeforeGivingUp * _settings.ElectionTimeoutMax);

    // During a repair the configuration here is too old to tell whether the peer lags.
    RaftNodeException? WhyReplaced(IdentityRefused refused) => _core!.State.Repair is not null ? null
        : _admission!.WhyReplaced(
            refused, hasLeader: _core!.State.Leader is not null, _core.State.Configurations.EffectiveIndex);
}
