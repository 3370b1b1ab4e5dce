using AkkaRaft.Client;

namespace AkkaRaft;

/// <content>Members of the group (Raft 6, thesis 4).</content>
public sealed partial class RaftClient
{
    /// <summary>Asks the leader for the members of the group.</summary>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// The configuration in force, committed or not. The task fails with <see cref="NotLeaderException"/> if no leader
    /// is found in time, and with <see cref="NodeUnreachableException"/> if it does not answer.
    /// </returns>
    public async Task<RaftConfiguration> GetConfiguration(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        (await GetLeaderStatus(UntilOf(timeout), cancellationToken).NoContext()).Configuration!;

    /// <summary>
    /// Changes any number of members at once (Raft 6), through a joint configuration if more than one voter changes.
    /// </summary>
    /// <param name="change">The members, and the configuration that is to be changed.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>
    /// The new configuration, which is committed. The task fails with <see cref="MembershipChangeException"/> or
    /// <see cref="NotLeaderException"/> (nothing was changed), <see cref="OutcomeUnknownException"/> (see
    /// <see cref="GetConfiguration"/>), or <see cref="ResultUnavailableException"/> (the members were changed, but
    /// could not be read).
    /// </returns>
    /// <exception cref="ArgumentException">No group can have these members.</exception>
    public async Task<RaftConfiguration> ChangeMembers(RaftMembershipChange change, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        change.Check();
        var until = UntilOf(timeout);
        var changed = await Begin((limit, deadline) => new MembershipOperation(change, limit, deadline), Left(until),
            cancellationToken).NoContext();
        try
        {
            return (await GetLeaderStatus(until, cancellationToken).NoContext()).Configuration!;
        }
        catch (Exception unread) when (unread is IRaftFailure)
        {
            throw ClientErrors.MembersChangedUnread(changed, unread);
        }
    }

    /// <summary>
    /// Adds a node that was started empty (<see cref="RaftSettings.Join"/>). It is a learner first, and the leader
    /// makes it a voter when it has caught up. Completes when it is a learner; see <see cref="WaitUntilVoter"/>. May be
    /// called again.
    /// </summary>
    /// <param name="member">Its name and canonical address.</param>
    /// <param name="learner">Whether it stays a learner.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>The configuration with the node. Fails as <see cref="ChangeMembers"/> does.</returns>
    /// <exception cref="ArgumentException">The name is a member's at another address (see <see cref="MoveMember"/>), or
    /// the address another member's.</exception>
    public Task<RaftConfiguration> AddMember(RaftMember member, bool learner = false, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Change(now =>
        {
            if (now.Find(member.Id) is not { } known)
                return With(now, member.Id,
                    new RaftWantedMember(member, RaftMemberRole.Learner) { PromoteWhenCaughtUp = !learner });
            if (known.Address != member.Address)
                throw new ArgumentException($"Node {member.Id} is a member already, at {known.Address}. Nothing was "
                    + $"changed. To move it, call MoveMember (members move {member}).", nameof(member));
            return known.Role == RaftMemberRole.Voter || known.PromoteWhenCaughtUp == !learner
                ? null
                : With(now, member.Id, new RaftWantedMember(member, RaftMemberRole.Learner)
                    { PromoteWhenCaughtUp = !learner });
        }, timeout, cancellationToken);
    }

    /// <summary>
    /// Makes a learner a voter now; a voter stays one. The leader refuses if too many voters would lack the log.
    /// </summary>
    /// <param name="node">The member.</param>
    /// <param name="force">Whether to do it even if most voters are unreachable, or no leader has heard the
    /// node.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>The new configuration. Fails as <see cref="ChangeMembers"/> does.</returns>
    /// <exception cref="ArgumentException">There is no such member.</exception>
    public Task<RaftConfiguration> PromoteMember(NodeId node, bool force = false, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Change(now => Known(now, node) is { Role: RaftMemberRole.Voter }
            ? null
            : With(now, node, Wanted(now, node, RaftMemberRole.Voter)) with { Force = force }, timeout,
            cancellationToken);

    /// <summary>Makes a voter a learner, which does not vote. A learner is not promoted any more.</summary>
    /// <inheritdoc cref="PromoteMember" path="/param|/returns"/>
    /// <exception cref="ArgumentException">There is no such member, or it is the only voter.</exception>
    public Task<RaftConfiguration> DemoteMember(NodeId node, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Change(
        now => Known(now, node) is { Role: RaftMemberRole.Learner, PromoteWhenCaughtUp: false }
            ? null
            : With(now, node, Wanted(now, node, RaftMemberRole.Learner)),
        timeout, cancellationToken);

    /// <summary>
    /// Removes a node, which can be stopped then. A removed leader hands over when its removal is committed. Another
    /// node may take the name. A node that is no member is fine.
    /// </summary>
    /// <inheritdoc cref="PromoteMember" path="/param|/returns"/>
    /// <exception cref="ArgumentException">It is the only voter.</exception>
    public Task<RaftConfiguration> RemoveMember(NodeId node, bool force = false, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Change(now => now.Find(node) is null ? null : With(now, node, null) with { Force = force }, timeout,
            cancellationToken);

    /// <summary>Gives a member another address. The node may run there already, with its storage.</summary>
    /// <inheritdoc cref="AddMember" path="/param|/returns"/>
    /// <exception cref="ArgumentException">There is no such member, or another one has that address.</exception>
    public Task<RaftConfiguration> MoveMember(RaftMember member, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Change(now => Known(now, member.Id).Address == member.Address
            ? null
            : With(now, member.Id, Wanted(now, member.Id, Known(now, member.Id).Role) with
            {
                Member = member,
                PromoteWhenCaughtUp = Known(now, member.Id).PromoteWhenCaughtUp,
            }), timeout, cancellationToken);
    }

    /// <summary>
    /// Replaces one node by another: adds the new one, waits until it votes, and then removes the old one. After a
    /// failure, call it again: it goes on where it was.
    /// </summary>
    /// <param name="old">A node that is no member any more is fine.</param>
    /// <param name="by">The new node, with another name, started empty.</param>
    /// <param name="progress">Is told at each poll how far the new node is.</param>
    /// <param name="timeout">For all of it: a large state takes minutes. Default
    /// <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>The configuration without the old node. Fails as <see cref="ChangeMembers"/> does.</returns>
    /// <exception cref="ArgumentException">Both have the same name: remove that node first, and then add it
    /// again.</exception>
    public async Task<RaftConfiguration> ReplaceMember(
        NodeId old, RaftMember by, IProgress<RaftMemberProgress>? progress = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(by);
        if (by.Id == old)
        {
            throw new ArgumentException($"Node {old} cannot replace itself: of two storages with one name one would "
                + "be taken for the other. Nothing was changed. Remove it, start it with an empty folder, and add it "
                + "again.", nameof(by));
        }

        var until = UntilOf(timeout);
        await AddMember(by, learner: false, Left(until), cancellationToken).NoContext();
        try
        {
            await WaitUntilVoter(by.Id, progress, Left(until), cancellationToken).NoContext();
            return await RemoveMember(old, force: false, Left(until), cancellationToken).NoContext();
        }
        catch (Exception ended) when (ended is NotLeaderException or NodeUnreachableException or ClientClosedException)
        {
            throw ClientErrors.HalfReplaced(old, by.Id, ended);   // of the last step alone nothing was done
        }
    }

    /// <summary>Waits until a node that is to be promoted votes.</summary>
    /// <param name="node">The learner.</param>
    /// <param name="progress">Is told how far the node is, at each
    /// <see cref="RaftClientSettings.LeaderPollInterval"/>.</param>
    /// <param name="timeout">A large state takes minutes. Default
    /// <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>
    /// The configuration with the voter. The task fails with <see cref="MembershipChangeException"/> if the node is no
    /// member or stays a learner, and with <see cref="OutcomeUnknownException"/> if it does not vote in time; the
    /// leader still promotes it.
    /// </returns>
    public async Task<RaftConfiguration> WaitUntilVoter(
        NodeId node, IProgress<RaftMemberProgress>? progress = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var until = UntilOf(timeout);
        // Until then the leader may complain of data that the node had before it was emptied.
        var heardBy = _intake.Now + NewcomerSpeaksWithin;
        while (true)
        {
            RaftStatus status;
            try
            {
                status = await GetLeaderStatus(until, cancellationToken).NoContext();
            }
            catch (Exception unseen) when (unseen is NotLeaderException or NodeUnreachableException)
            {
                throw ClientErrors.VoterUnseen(node, unseen);   // the members may know by then
            }

            var configuration = status.Configuration!;
            var member = configuration.Find(node);
            var peer = status.Peers.FirstOrDefault(peer => peer.Node == node);
            var trouble = peer is { HeardAgo: null } ? ClientErrors.WhyNotFed(node, status) : null;
            progress?.Report(new RaftMemberProgress(node, member?.Role, peer?.Lag ?? 0, peer?.Transfer)
                { Trouble = _intake.Now < heardBy ? null : trouble });
            if (member is { Role: RaftMemberRole.Voter } && configuration is { IsCommitted: true, IsJoint: false })
                return configuration;
            if (configuration.IsCommitted
                && member is null or { Role: RaftMemberRole.Learner, PromoteWhenCaughtUp: false })
                throw ClientErrors.NotToBeVoter(node, member);
            if (_intake.Now + Settings.LeaderPollInterval >= until) throw ClientErrors.NotYetVoter(node, peer, trouble);
            await Pause(cancellationToken).NoContext();
        }
    }

    /// <summary>Reads, decides, and changes only what it read; again if another client was quicker.</summary>
    async Task<RaftConfiguration> Change(Func<RaftConfiguration, RaftMembershipChange?> decide, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var until = UntilOf(timeout);
        OutcomeUnknownException? doubt = null;
        while (true)
        {
            RaftConfiguration now;
            try
            {
                now = await GetConfiguration(Left(until), cancellationToken).NoContext();
            }
            catch (Exception unread) when (doubt is not null && unread is IRaftFailure)
            {
                throw new OutcomeUnknownException(doubt.Message, unread);   // the earlier try may be done
            }

            if (now is { IsCommitted: true, IsJoint: false })
            {
                if (decide(now) is not { } change) return now;
                try
                {
                    return await ChangeMembers(change, Left(until), cancellationToken).NoContext();
                }
                catch (MembershipChangeException changed)
                    when (changed.Failure == MembershipChangeFailure.ConfigurationChanged && _intake.Now < until)
                {
                    continue;
                }
                catch (OutcomeUnknownException unknown) when (_intake.Now < until)
                {
                    doubt = unknown;
                    continue;   // what is in force says what became of it
                }
            }

            if (_intake.Now + Settings.LeaderPollInterval >= until)
                throw doubt ?? (Exception)ClientErrors.AnotherChangeInProgress(now);
            await Pause(cancellationToken).NoContext();
        }
    }

    static readonly TimeSpan LongestPatience = TimeSpan.FromMinutes(1);

    async Task<RaftStatus> GetLeaderStatus(TimeSpan until, CancellationToken cancellationToken)
    {
        // Ever longer: the leader may only be slow, and a late answer is dropped.
        for (var patience = Settings.RetryInterval; ; patience += patience < LongestPatience ? patience : TimeSpan.Zero)
        {
            var leader = await FindLeader(Left(until), cancellationToken).NoContext();
            try
            {
                var status = await Begin(
                    (limit, deadline) =>
                        new StatusOperation(leader.Node, limit, deadline, NodeAddress.Parse(leader.Address)),
                    Left(UntilOfStep(until, patience)), cancellationToken).NoContext();
                if (status is { Role: RaftRole.Leader, Configuration: not null }) return status;
            }
            catch (NodeUnreachableException) when (_intake.Now < until)
            {
                // It may have died since it was found, and another node may lead.
            }
        }
    }

    TimeSpan UntilOf(TimeSpan? timeout) => LimitOf(timeout).Deadline;

    TimeSpan UntilOfStep(TimeSpan until, TimeSpan longest) =>
        longest != Timeout.InfiniteTimeSpan && _intake.Now + longest is var step && step < until ? step : until;

    // At least 1 ms: a time-out of 0 would be a wrong argument.
    TimeSpan Left(TimeSpan until) =>
        until == TimeSpan.MaxValue ? Timeout.InfiniteTimeSpan
        : until - _intake.Now is var left && left > ShortestWait ? left : ShortestWait;

    static readonly TimeSpan NewcomerSpeaksWithin = TimeSpan.FromSeconds(3);

    static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    static RaftConfigurationMember Known(RaftConfiguration now, NodeId node) =>
        now.Find(node)
        ?? throw new ArgumentException(
            $"There is no member {node}: the group has {now}. Nothing was changed. Add it first.", nameof(node));

    static RaftWantedMember Wanted(RaftConfiguration now, NodeId node, RaftMemberRole role) =>
        new(new RaftMember(node, Known(now, node).Address), role);

    /// <summary>All members, with one of them changed.</summary>
    static RaftMembershipChange With(RaftConfiguration now, NodeId node, RaftWantedMember? wanted)
    {
        var others = now.Members.Where(member => member.Id != node)
            .Select(member => new RaftWantedMember(new RaftMember(member.Id, member.Address), member.Role)
        {
            PromoteWhenCaughtUp = member.PromoteWhenCaughtUp,
        });
        var change = new RaftMembershipChange(
            [.. others, .. wanted is null ? Array.Empty<RaftWantedMember>() : [wanted]], now.Index);
        change.Check();
        return change;
    }
}
