namespace AkkaRaft.Client;

/// <summary>The membership and leadership calls of a <see cref="RaftClient"/> (Raft 6, thesis 3.10 and 4).</summary>
internal sealed class MembershipClient(RequestChannel channel, StatusClient status)
{
    static readonly TimeSpan FirstContactWithin = TimeSpan.FromSeconds(3);

    public static RaftConfigurationMember Known(RaftConfiguration current, NodeId node) =>
        current.Find(node) ?? throw new ArgumentException(
            $"There is no member {node}: the group has {current}. Nothing was changed. Add it first.", nameof(node));

    public Task<LeaderInfo> TransferLeadership(NodeId? to, TimeSpan? timeout, CancellationToken cancellation) =>
        channel.Ask(new TransferOperation(to), timeout, cancellation);

    public async Task<RaftConfiguration> GetConfiguration(TimeSpan? timeout, CancellationToken cancellation) =>
        (await status.GetLeaderStatus(channel.DeadlineOf(timeout), cancellation).NoContext()).Configuration!;

    public async Task<RaftConfiguration> ChangeMembers(RaftMembershipChange change, TimeSpan? timeout,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(change);
        change.Check();
        var deadline = channel.DeadlineOf(timeout);
        var index = await channel.Ask(new MembershipOperation(change), channel.Left(deadline), cancellation)
            .NoContext();
        try
        {
            return (await status.GetLeaderStatus(deadline, cancellation).NoContext()).Configuration!;
        }
        catch (Exception unread) when (unread is IRaftFailure)
        {
            throw MembershipErrors.ChangedButUnread(index, unread);
        }
    }

    public Task<RaftConfiguration> AddMember(RaftMember member, bool learner, TimeSpan? timeout,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Change(current =>
        {
            var known = current.Find(member.Id);
            if (known is not null && known.Address != member.Address)
                throw new ArgumentException($"Node {member.Id} is a member already, at {known.Address}. Nothing was "
                    + $"changed. To move it, call MoveMember (members move {member}).", nameof(member));
            return known?.Role == RaftMemberRole.Voter || known?.PromoteWhenCaughtUp == !learner
                ? null
                : With(current, member.Id, new(member, RaftMemberRole.Learner) { PromoteWhenCaughtUp = !learner });
        }, timeout, cancellation);
    }

    public Task<RaftConfiguration> PromoteMember(NodeId node, bool force, TimeSpan? timeout,
        CancellationToken cancellation) =>
        Change(current => Known(current, node) is { Role: RaftMemberRole.Voter }
            ? null
            : WithRole(current, node, RaftMemberRole.Voter) with { Force = force }, timeout, cancellation);

    public Task<RaftConfiguration> DemoteMember(NodeId node, TimeSpan? timeout, CancellationToken cancellation) =>
        Change(current => Known(current, node) is { Role: RaftMemberRole.Learner, PromoteWhenCaughtUp: false }
            ? null
            : WithRole(current, node, RaftMemberRole.Learner), timeout, cancellation);

    public Task<RaftConfiguration> RemoveMember(NodeId node, bool force, TimeSpan? timeout,
        CancellationToken cancellation) =>
        Change(current => current.Find(node) is null ? null : With(current, node, null) with { Force = force },
            timeout, cancellation);

    public Task<RaftConfiguration> MoveMember(RaftMember member, TimeSpan? timeout, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Change(current => Known(current, member.Id) is var known && known.Address == member.Address
            ? null
            : With(current, member.Id, Unchanged(known) with { Member = member }), timeout, cancellation);
    }

    public async Task<RaftConfiguration> ReplaceMember(NodeId old, RaftMember by,
        IProgress<RaftMemberProgress>? progress, TimeSpan? timeout, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(by);
        if (by.Id == old)
            throw new ArgumentException($"Node {old} cannot replace itself: the group would confuse its old storage "
                + "with its new one. Nothing was changed. Remove it, start it with an empty folder, and add it again.",
                nameof(by));

        var deadline = channel.DeadlineOf(timeout);
        await AddMember(by, learner: false, channel.Left(deadline), cancellation).NoContext();
        try
        {
            await WaitUntilVoter(by.Id, progress, channel.Left(deadline), cancellation).NoContext();
            return await RemoveMember(old, force: false, channel.Left(deadline), cancellation).NoContext();
        }
        catch (Exception cause) when (cause is NotLeaderException or NodeUnreachableException or ClientClosedException
            or AccessDeniedException)
        {
            throw MembershipErrors.HalfReplaced(old, by.Id, cause);   // "not applied" is true of the last step only
        }
    }

    public async Task<RaftConfiguration> WaitUntilVoter(NodeId node, IProgress<RaftMemberProgress>? progress,
        TimeSpan? timeout, CancellationToken cancellation)
    {
        var deadline = channel.DeadlineOf(timeout);
        // Until the node's first message, the leader may still report the data that it had before it was emptied.
        var reportFrom = channel.Now + FirstContactWithin;
        while (true)
        {
            RaftStatus leader;
            try
            {
                leader = await status.GetLeaderStatus(deadline, cancellation).NoContext();
            }
            catch (Exception cause) when (cause is NotLeaderException or NodeUnreachableException)
            {
                throw MembershipErrors.PromotionUnknown(node, cause);
            }

            var configuration = leader.Configuration!;
            var member = configuration.Find(node);
            var peer = leader.Peers.FirstOrDefault(peer => peer.Node == node);
            var obstacle = peer is { HeardAgo: null } ? MembershipErrors.WhyNotReplicated(node, leader) : null;
            progress?.Report(new RaftMemberProgress(node, member?.Role, peer?.Lag ?? 0, peer?.Transfer)
                { Trouble = channel.Now < reportFrom ? null : obstacle });
            if (member is { Role: RaftMemberRole.Voter } && configuration is { IsCommitted: true, IsJoint: false })
                return configuration;
            if (configuration.IsCommitted
                && member is null or { Role: RaftMemberRole.Learner, PromoteWhenCaughtUp: false })
                throw MembershipErrors.NeverVoter(node, member);
            if (IsLastPoll(deadline)) throw MembershipErrors.NotYetVoter(node, peer, obstacle);
            await channel.Pause(cancellation).NoContext();
        }
    }

    /// <summary>Compare-and-set: reads the configuration, decides, and retries if it has changed meanwhile.</summary>
    async Task<RaftConfiguration> Change(Func<RaftConfiguration, RaftMembershipChange?> decide, TimeSpan? timeout,
        CancellationToken cancellation)
    {
        var deadline = channel.DeadlineOf(timeout);
        OutcomeUnknownException? earlier = null;
        while (true)
        {
            RaftConfiguration current;
            try
            {
                current = await GetConfiguration(channel.Left(deadline), cancellation).NoContext();
            }
            catch (Exception unread) when (earlier is not null && unread is IRaftFailure)
            {
                throw new OutcomeUnknownException(earlier.Message, unread);   // that attempt may have succeeded
            }

            if (current is { IsCommitted: true, IsJoint: false })
            {
                if (decide(current) is not { } change) return current;
                try
                {
                    return await ChangeMembers(change, channel.Left(deadline), cancellation).NoContext();
                }
                catch (MembershipChangeException changed)
                    when (changed.Failure == MembershipChangeFailure.ConfigurationChanged && channel.Now < deadline)
                {
                    continue;
                }
                catch (AccessDeniedException denied) when (earlier is not null)
                {
                    throw new OutcomeUnknownException(earlier.Message, denied);
                }
                catch (OutcomeUnknownException unknown) when (channel.Now < deadline)
                {
                    earlier = unknown;
                    continue;   // the next read shows whether it took effect
                }
            }

            if (IsLastPoll(deadline)) throw earlier ?? (Exception)MembershipErrors.AnotherChangeInProgress(current);
            await channel.Pause(cancellation).NoContext();
        }
    }

    bool IsLastPoll(TimeSpan deadline) => channel.Now + channel.Settings.LeaderPollInterval >= deadline;

    static RaftWantedMember Unchanged(RaftConfigurationMember member) =>
        new(new(member.Id, member.Address), member.Role) { PromoteWhenCaughtUp = member.PromoteWhenCaughtUp };

    static RaftMembershipChange WithRole(RaftConfiguration current, NodeId node, RaftMemberRole role) =>
        With(current, node, new(new RaftMember(node, Known(current, node).Address), role));

    /// <summary>The change that replaces one member, or removes it if <paramref name="wanted"/> is null.</summary>
    static RaftMembershipChange With(RaftConfiguration current, NodeId node, RaftWantedMember? wanted)
    {
        var others = current.Members.Where(member => member.Id != node).Select(Unchanged);
        var change = new RaftMembershipChange([.. wanted is null ? others : others.Append(wanted)], current.Index);
        change.Check();
        return change;
    }
}
