namespace AkkaRaft.Node;

/// <summary>
/// Decides the next membership change that needs no operator, from claims: Akka.Cluster members or auto-join requests
/// that say where a node runs. Pure. The leader applies it only if the configuration has not changed since.
/// </summary>
/// <remarks>An even number of voters survives no more failures than the odd one below it. So the autopilot promotes two
/// learners at once where the number is odd, and replaces a dead voter in one change. Only a removal without
/// replacement leaves an even number: 4 voters need a majority of 3, as 5 do. An even number that an operator has set
/// up is kept.</remarks>
internal sealed class AutopilotPolicy
{
    /// <summary>
    /// How long other changes wait for a learner's promotion. One with a full disk or a slow link never catches up.
    /// Safety does not depend on this wait: a learner counts for no majority, and <see cref="WhyNot"/> checks that a
    /// majority of the voters responds after each change.
    /// </summary>
    static readonly TimeSpan CatchUpWait = TimeSpan.FromMinutes(2);

    readonly AutopilotView _view;
    readonly AutopilotMemory _memory;
    readonly AutopilotRules _rules;
    readonly RaftConfiguration _current;
    readonly List<string> _waits = [];

    AutopilotPolicy(AutopilotView view, AutopilotMemory memory, AutopilotRules rules, RaftConfiguration now)
    {
        _view = view;
        _memory = memory;
        _rules = rules;
        _current = now;
    }

    public static (AutopilotDecision Decision, AutopilotMemory Memory) Decide(AutopilotView view,
        AutopilotMemory before, AutopilotRules rules)
    {
        if (view.Status is not { Role: RaftRole.Leader, Configuration: { } now })
            return (Nothing($"node {view.Self} does not lead"), AutopilotMemory.Empty);
        var memory = Remember(view, before, rules, now);
        return (new AutopilotPolicy(view, memory, rules, now).Decide(), memory);
    }

    static AutopilotMemory Remember(AutopilotView view, AutopilotMemory before, AutopilotRules rules,
        RaftConfiguration now)
    {
        if (before.Term != view.Status.Term) before = AutopilotMemory.Empty with { Term = view.Status.Term };
        return before with
        {
            StableSince = AutopilotMemory.Since(before.StableSince,
                now.Members.Where(member => IsHealthy(view, rules, member)).Select(member => member.Id), view.Now),
            DeadSince = AutopilotMemory.Since(before.DeadSince,
                now.Members.Where(member => IsDead(view, member)).Select(member => member.Id), view.Now),
            CatchingUpSince = AutopilotMemory.Since(before.CatchingUpSince,
                now.Learners.Where(learner => learner.PromoteWhenCaughtUp).Select(learner => learner.Id), view.Now),
            FailedAt = before.FailedAt.RemoveRange(before.FailedAt
                .Where(failed => view.Now - failed.Value >= rules.RetryAfter).Select(failed => failed.Key)),
        };
    }

    /// <summary>Whether a learner could vote: alive by both its claim and Raft, and nearly caught up.</summary>
    static bool IsHealthy(AutopilotView view, AutopilotRules rules, RaftConfigurationMember member) =>
        member is { Role: RaftMemberRole.Learner, Storage: not null, PromoteWhenCaughtUp: false }
        && view.Claims.TryGetValue(member.Id, out var claim)
        && claim is { IsUp: true, IsLearner: false, Storage: null } && claim.Address == member.Address
        && view.IsResponsive(member.Id) && view.PeerOf(member.Id) is { State: RaftPeerState.Replicate } peer
        && peer.Lag <= rules.MaxLag;

    /// <summary>Whether neither a claim nor Raft shows the member alive. False for an id with several claims.</summary>
    static bool IsDead(AutopilotView view, RaftConfigurationMember member) =>
        !view.IsResponsive(member.Id) && !view.Disputed.Contains(member.Id)
        && view.Claims.GetValueOrDefault(member.Id) is not { IsReachable: true, Storage: null };

    AutopilotDecision Decide()
    {
        if (_view.IsLeaving) return Nothing($"node {_view.Self} leaves the cluster; the next leader decides");
        if (_current.IsJoint || !_current.IsCommitted)
            return Nothing($"the configuration of index {_current.Index} is "
                + (_current.IsJoint ? "still joint" : "not committed yet"));
        var voters = _current.Voters.Count();
        var responsive = _current.Voters.Count(voter => _view.IsResponsive(voter.Id));
        // A leader that is partitioned from the majority could commit no change.
        if (responsive < MajorityOf(voters))
            return Nothing($"only {responsive} of {voters} voters respond, and {MajorityOf(voters)} are needed to "
                + "change anything");

        foreach (var (action, reason) in Candidates())
        {
            if (WhyNot(action) is { } hazard) Wait($"{action.What}: not done, {hazard}");
            else if (_memory.FailedAt.TryGetValue(action.What, out var failed))
                Wait($"{action.What}: it failed {Seconds(_view.Now - failed)} ago, and is retried after "
                    + $"{Seconds(_rules.RetryAfter)}");
            else return new AutopilotDecision(action, reason);
        }

        foreach (var id in _view.Disputed) Wait($"node {id} is claimed by several cluster members");
        return Nothing(_waits.Count == 0 ? "the members are as they should be" : string.Join("; ", _waits));
    }

    /// <summary>The possible changes, the most urgent first.</summary>
    IEnumerable<(AutopilotStep Action, string Reason)> Candidates() =>
        [.. Moves(), .. Replacements(), .. Promotions(), .. Additions(), .. LostDisks(), .. Removals()];

    IEnumerable<(AutopilotStep, string)> Moves()
    {
        foreach (var member in _current.Members)
        {
            if (_view.Claims.GetValueOrDefault(member.Id) is not { Storage: null } claim
                || claim.Address == member.Address) continue;
            // Roles can be wrong: the node itself must answer from that address.
            if (!claim.IsServing || _view.RespondingAddress(member.Id) != claim.Address)
            {
                Wait($"node {member.Id} has not answered yet from {claim.Address}, its address in the cluster");
                continue;
            }

            var moved = Wanted().Select(wanted => wanted.Member.Id == member.Id
                ? wanted with { Member = new RaftMember(member.Id, claim.Address) }
                : wanted);
            var what = $"moves node {member.Id} from {member.Address} to {claim.Address}";
            yield return (Act(AutopilotStepKind.Move, what, moved),
                "the cluster has it there, and it answers from there");
        }
    }

    IEnumerable<(AutopilotStep, string)> Replacements()
    {
        if (_current.Voters.Count() > _rules.MaxVoters || Promotable().FirstOrDefault() is not { } learner) yield break;
        foreach (var dead in LongDead(RaftMemberRole.Voter))
        {
            yield return (Act(AutopilotStepKind.Replace,
                $"replaces the dead voter {dead.Id} by the learner {learner.Id}",
                Without(dead.Id).Select(wanted => Voting(wanted, [learner.Id]))),
                $"node {dead.Id} {WhyDead(dead.Id)}, node {learner.Id} {WhyHealthy(learner.Id)}");
        }
    }

    IEnumerable<(AutopilotStep, string)> Promotions()
    {
        var ready = Promotable();
        if (ready.Count == 0) yield break;
        var voters = _current.Voters.Count();
        var needed = voters % 2 == 0 ? 1 : 2;
        if (voters + needed > _rules.MaxVoters)
        {
            Wait($"node {ready[0].Id} is ready to vote, but waits until a voter fails: there are {voters} voters, and "
                + $"max-voters is {_rules.MaxVoters}");
            yield break;
        }

        if (ready.Count < needed)
        {
            Wait($"node {ready[0].Id} is ready to vote, but waits for a second node: {voters + 1} voters survive no "
                + $"more failures than {voters}");
            yield break;
        }

        var promoted = ready.Take(needed).Select(learner => learner.Id).ToList();
        var what = promoted.Count == 1 ? $"node {promoted[0]} a voter" : $"{Named(promoted)} voters";
        yield return (Act(AutopilotStepKind.Promote, $"makes {what}, {voters + needed} in all",
            Wanted().Select(wanted => Voting(wanted, promoted))),
            string.Join(", ", promoted.Select(id => $"node {id} {WhyHealthy(id)}")));
    }

    IEnumerable<(AutopilotStep, string)> Additions()
    {
        foreach (var (id, claim) in _view.Claims)
        {
            if (_current.Find(id) is not null) continue;
            if (!claim.IsUp)
            {
                Wait($"node {id} at {claim.Address} is {claim.State} in the cluster");
                continue;
            }

            var added = new RaftWantedMember(new RaftMember(id, claim.Address), RaftMemberRole.Learner)
                { PromoteWhenCaughtUp = claim is { Storage: not null, IsLearner: false } };
            yield return (Act(AutopilotStepKind.Add, $"adds node {added.Member} as a learner", [.. Wanted(), added]),
                claim.Storage is null ? "it is Up and reachable in the cluster, and not a member" : "it asks to join");
        }
    }

    /// <summary>
    /// A node with a new storage id claims a member's node id. The member is removed first, because a node id has only
    /// one storage id. That does not weaken the group, since the member is silent anyway. Members are replaced one at a
    /// time, so that the group regains one voter before it gives up the next, unless that takes longer than
    /// <see cref="CatchUpWait"/>.
    /// </summary>
    IEnumerable<(AutopilotStep, string)> LostDisks()
    {
        foreach (var member in _current.Members)
        {
            if (_view.Claims.GetValueOrDefault(member.Id) is not { Storage: { } storage } claim
                || member.Storage is null || member.Storage == storage) continue;
            if (!_memory.DeadSince.ContainsKey(member.Id))
                Wait($"node {member.Id} is a member with storage {member.Storage}, which still answers. Two processes "
                    + "use this node id: stop one");
            else if (DeadFor(member.Id) < _rules.ReplaceAfter || claim.Age < _rules.ReplaceAfter)
                Wait($"node {member.Id} has a new storage, which replaces the old one once that is unreachable for "
                    + Seconds(_rules.ReplaceAfter));
            else if (Awaited().FirstOrDefault(learner => _view.IsResponsive(learner.Id)) is { } before)
                Wait($"node {member.Id} is replaced when node {before.Id} has caught up, or after "
                    + Seconds(CatchUpWait));
            else
                yield return (Act(AutopilotStepKind.Replace, $"removes node {member.Id} with storage {member.Storage}",
                    Without(member.Id)), $"that storage is unreachable, and storage {storage} responds under its name");
        }
    }

    /// <summary>Removals of long-dead members. Learners come first: they count for no majority.</summary>
    IEnumerable<(AutopilotStep, string)> Removals()
    {
        foreach (var dead in LongDead(RaftMemberRole.Learner).Concat(LongDead(RaftMemberRole.Voter)))
        {
            yield return (Act(AutopilotStepKind.Remove,
                $"removes the dead {dead.Role.ToString().ToLowerInvariant()} {dead.Id}", Without(dead.Id)),
                $"node {dead.Id} {WhyDead(dead.Id)}");
        }
    }

    /// <summary>Why a change would weaken the group; null if it is safe.</summary>
    string? WhyNot(AutopilotStep step)
    {
        var change = step.Change;
        var voters = change.Members.Where(wanted => wanted.Role == RaftMemberRole.Voter)
            .Select(wanted => wanted.Member.Id).ToList();
        if (voters.Count < _current.Voters.Count() && voters.Count < _rules.MinVoters)
            return $"fewer voters than min-voters = {_rules.MinVoters} would be left";
        if (voters.Count(_view.IsResponsive) is var responsive && responsive < MajorityOf(voters.Count))
            return $"only {responsive} of the {voters.Count} voters after the change would respond";
        if (change.Members.Count + _current.Voters.Count() > Configuration.MaxMembers)
            return $"a group has at most {Configuration.MaxMembers} members, the voters before the change included";
        return change.Members.GroupBy(wanted => wanted.Member.Address, StringComparer.Ordinal)
            .FirstOrDefault(same => same.Count() > 1) is { } shared
            ? $"{Named(shared.Select(wanted => wanted.Member.Id))} would both be at {shared.Key}"
            : null;
    }

    /// <summary>
    /// Learners that have been healthy for long enough, the longest first; none while the leader promotes one.
    /// </summary>
    List<RaftConfigurationMember> Promotable()
    {
        if (Awaited().FirstOrDefault(learner => !_memory.DeadSince.ContainsKey(learner.Id)) is { } promised)
        {
            Wait($"node {promised.Id} was added to become a voter when it has caught up; until then no other node is "
                + $"promoted, for at most {Seconds(CatchUpWait)}");
            return [];
        }

        foreach (var (id, since) in _memory.StableSince.Where(
            stable => _view.Now - stable.Value < _rules.StableAfter))
            Wait($"node {id} is stable for {Seconds(_view.Now - since)} of {Seconds(_rules.StableAfter)}");
        return [.. _current.Learners.Where(learner => _memory.StableSince.TryGetValue(learner.Id, out var since)
            && _view.Now - since >= _rules.StableAfter)
            .OrderBy(learner => _memory.StableSince[learner.Id]).ThenBy(learner => learner.Id)];
    }

    IEnumerable<RaftConfigurationMember> Awaited() => _current.Learners.Where(learner =>
        _memory.CatchingUpSince.TryGetValue(learner.Id, out var since) && _view.Now - since < CatchUpWait);

    /// <summary>The members in this role that are dead long enough to be removed, longest first.</summary>
    List<RaftConfigurationMember> LongDead(RaftMemberRole role)
    {
        if (!_rules.RemoveDead) return [];
        var dead = _current.Members.Where(member => member.Role == role && _memory.DeadSince.ContainsKey(member.Id))
            .OrderBy(member => _memory.DeadSince[member.Id]).ThenBy(member => member.Id).ToList();
        foreach (var member in dead.Where(member => DeadFor(member.Id) < _rules.RemoveDeadAfter))
            Wait($"node {member.Id} is dead for {Seconds(DeadFor(member.Id))} of {Seconds(_rules.RemoveDeadAfter)}");
        return [.. dead.Where(member => DeadFor(member.Id) >= _rules.RemoveDeadAfter)];
    }

    // The leader may have heard from it between two decisions.
    TimeSpan DeadFor(NodeId node) =>
        _view.Now - _memory.DeadSince[node] is var seen && _view.PeerOf(node)?.HeardAgo is { } silent && silent < seen
        ? silent
        : seen;

    string WhyDead(NodeId node) =>
        $"is {(_view.Claims.ContainsKey(node) ? "unreachable in" : "not a member of")} the cluster, and has not "
        + $"responded in Raft for {Seconds(DeadFor(node))}";

    string WhyHealthy(NodeId node) => $"is stable for {Seconds(_view.Now - _memory.StableSince[node])}";

    IEnumerable<RaftWantedMember> Wanted() => _current.Members.Select(member =>
        new RaftWantedMember(new RaftMember(member.Id, member.Address), member.Role)
            { PromoteWhenCaughtUp = member.PromoteWhenCaughtUp });

    IEnumerable<RaftWantedMember> Without(NodeId node) => Wanted().Where(wanted => wanted.Member.Id != node);

    static RaftWantedMember Voting(RaftWantedMember wanted, IReadOnlyCollection<NodeId> promoted) =>
        promoted.Contains(wanted.Member.Id) ? wanted with { Role = RaftMemberRole.Voter } : wanted;

    AutopilotStep Act(AutopilotStepKind kind, string what, IEnumerable<RaftWantedMember> members) =>
        new(kind, what, new RaftMembershipChange([.. members], _current.Index));

    void Wait(string what)
    {
        if (!_waits.Contains(what)) _waits.Add(what);
    }

    static AutopilotDecision Nothing(string reason) => new(null, reason);

    static int MajorityOf(int voters) => voters / 2 + 1;

    static string Named(IEnumerable<NodeId> nodes) => $"nodes {string.Join(" and ", nodes)}";

    static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.#", CultureInfo.InvariantCulture) + " s";
}
