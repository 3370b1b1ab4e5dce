using Akka.Actor;
using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>What peers send: it checks who speaks, with which storage and history, before the core hears it.</summary>
internal sealed class PeerTraffic(NodeContext context, ActiveNode node, StartupStep.Ready start)
{
    /// <summary>Without a leader for so long, a node is not part of a living majority.</summary>
    const int ElectionsBeforeGivingUp = 4;

    readonly RecoveredState _begunWith = start.Recovered;
    Configuration? _followed;

    /// <summary>Confirmed by the log journal.</summary>
    public ulong? KeptHistory { get; set; } = start.History;

    public void OnMessage(PeerHeader header, RaftMessage message)
    {
        if (!Accepts(header) || message.From != header.From) return;
        node.Agreement.Hear(header);
        node.Admission.Note(header, message);
        if (!MayFeed(header, message)) return;
        context.Memory.Hear(header, message);
        node.Step(node.Admission.IsUnnamed(header) ? message with { FromStorage = header.FromStorage } : message);
    }

    /// <returns>What the node's journals have lost, by the peer's account; null if nothing.</returns>
    public string? OnHandshake(Handshake handshake)
    {
        if (!Accepts(handshake.Header, handshake.IsReply)) return null;
        if (WhatIsMissing(handshake) is { } missing) return missing;
        node.Step(new PeerSpoke(handshake.Header.From));
        node.Agreement.Hear(handshake.Header, handshake.Capabilities);
        node.Peers.OnHandshake(handshake, context.Memory.BeforeStartOf(handshake.Header), context.Self);
        return null;
    }

    /// <summary>Runs before the effects of a step, so that messages go to the members that it decided on.</summary>
    public void FollowConfiguration()
    {
        var state = node.State;
        if (!ReferenceEquals(_followed, state.Configuration))
        {
            _followed = state.Configuration;
            node.Admission.Follow(state.Configurations.EffectiveIndex, _followed);
            node.Peers.Follow(_followed, context.Now.Monotonic);
            // A recovered node votes alone, and takes its configuration's history. Larger configurations in its log may
            // be of a history in which it had no part.
            var isSurvivor = _followed.Voters is [var only] && only.Id == context.Id && node.Admission.IsNamed;
            if (isSurvivor && node.Admission.History is not null && state.Repair is null) Keep(_followed.RecoveryEpoch);
        }

        node.Admission.HasData = state.Log.Last != EntryId.Zero || state.Repair is not null;
    }

    /// <summary>
    /// The leader that feeds an empty node decides the history of its data. Entries may not show it: those of a
    /// recovered group begin before the recovery. So the log journal stores the history ahead of the first entry. A
    /// snapshot goes to another journal and must wait for that; the leader sends it again.
    /// </summary>
    bool MayFeed(PeerHeader leader, RaftMessage message)
    {
        if (message is not (AppendEntries or InstallSnapshot) || node.Admission.HasData || node.Admission.IsNamed)
            return true;
        Keep(leader.RecoveryEpoch);
        return message is AppendEntries || KeptHistory == node.Admission.History;
    }

    // Without a recovery, the configurations say the same.
    public void Keep(ulong history)
    {
        if ((node.Admission.History ?? 0) == history) return;
        node.Admission.History = history;
        context.Children.LogJournal.Tell(new KeepHistory(history));
    }

    /// <summary>A refused sender may have to hear why. An answer gets no greeting back.</summary>
    bool Accepts(PeerHeader header, bool isAnswer = false)
    {
        var state = node.State;
        var now = context.Now.Monotonic;
        if (node.Admission.IsNewsOfCluster(header, now))
        {
            var news = $"it does not bootstrap a cluster, because node {header.From} at {header.FromAddress} already "
                + $"has data of group {header.Group} in cluster {header.Cluster}";
            // A member that joined may be of this node's own cluster, whose leader is about to speak.
            if (header.InitialMembers == 0) context.Log.Info("node {0}: {1}. It waits for a leader", context.Id, news);
            else context.Log.Warning("node {0}: {1}. {2}", context.Id, news, ClustersDiagnosis.InsteadOfBootstrap);
            node.Step(new ClusterHeard());
        }

        if (node.Admission.Of(header) is { Dropped: { } kind, Why: var why })
        {
            node.Peers.Drop(kind, why);
            node.AutoJoin.OnDropped(header);
            if (!isAnswer) node.Peers.TellHistory(header, now, context.Self);
            var (index, committed) = state.Configurations.CommittedWithIndex(state.CommitIndex);
            if (node.Admission.StorageToTell(header, index, committed) is { } known)
                node.Peers.Refuse(header, known, index, now, context.Self);
            return false;
        }

        node.Peers.Hear(header, now);
        if (node.Peers.IsNewsOfFormats(header)) node.Step(new ReadsFormat(header.From, header.HighestFormat));
        var isInitialMember = MemberStorages.IsBootstrapping(state) && node.Admission.IsUnnamed(header);
        if (isInitialMember && !(state.MetInitialMembers.TryGetValue(header.From, out var met) && met == header.FromStorage))
            node.Step(new InitialMemberSeen(header.From, header.FromStorage));
        return true;
    }

    public RaftNodeException? WhyLeftBehind(PeerHeader header) =>
        node.Admission.WhyLeftBehind(header, isOfLivingMajority: node.State.LeaderIsAlive
            || context.Now.Monotonic - node.State.LeaderContact
                < ElectionsBeforeGivingUp * context.Settings.ElectionTimeoutMax);

    // During a repair the configuration here is too old to tell whether the peer lags. A storage that has never
    // been a member waits to be added: the peer may lag, or be of a history that a recovery has ended.
    public RaftNodeException? WhyReplaced(IdentityRefused refused) => node.State.Repair is not null
        || !node.State.Configurations.WasEverMember(context.Id, node.State.Storage) ? null
        : node.Admission.WhyReplaced(
            refused, hasLeader: node.State.Leader is not null, node.State.Configurations.EffectiveIndex);

    /// <summary>
    /// Journals may hold less than this node had confirmed to a peer: a database failed over to a standby without the
    /// newest rows, or an old copy of a folder was put back. Then the node could vote twice, or count for entries that
    /// it lacks. In a later term than the peer's nothing can be said: the log may have been cut. What a floor covers is
    /// being repaired.
    /// </summary>
    string? WhatIsMissing(Handshake handshake)
    {
        if (handshake.Confirmed is not { } confirmed || confirmed.Incarnation != context.Incarnation) return null;
        var (begun, last) = (_begunWith, node.OpenedWith);
        var what = confirmed.Term > begun.Term ? $"term {confirmed.Term}; term {begun.Term} is what it started with"
            : confirmed.Term < begun.Term ? null
            : confirmed.IsVote && begun.VotedFor != handshake.Header.From ? $"its vote of term {confirmed.Term}"
            : confirmed.Stored > LogIndex.Max(last, begun.Floor?.Last.Index ?? last)
                ? $"entry {confirmed.Stored}; its log ended at entry {last} when it started"
            : null;
        if (what is null) return null;
        context.Options.Claim.Lose(new LostRows(confirmed.Term, LogIndex.Max(confirmed.Stored, last)));
        return $"node {handshake.Header.From} had heard it confirm {what}";
    }
}
