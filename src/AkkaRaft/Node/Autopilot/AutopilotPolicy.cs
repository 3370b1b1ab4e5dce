namespace AkkaRaft.Node;

/// <summary>
/// Decides the next membership change that needs no operator, from the claims of nodes: members of Akka.Cluster, or
/// requests of auto-join. Pure. The leader makes the change only in the configuration seen here.
/// </summary>
/// <remarks>An even number of voters survives no more failures than the odd one below it. So the autopilot promotes two
/// learners at once where the number is odd, and replaces a dead voter in one change. Only a removal without
/// replacement leaves an even number: 4 voters need a majority of 3, as 5 do. An operator's even number
/// stays.</remarks>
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
    readonly RaftConfiguration _now;
    readonly List<string> _waits = [];

    AutopilotPolicy(AutopilotView view, AutopilotMemory memory, AutopilotRules rules, RaftConfiguration now)
    {
        _view = view;
        _memory = memory;
        _rules = rules;
        _now = now;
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
                now.Members.Where(member => IsWell(view, rules, member)).Select(member => member.Id), view.Now),
            DeadSince = AutopilotMemory.Since(before.DeadSince,
                now.Members.Where(member => IsDead(view, member)).Select(member => member.Id), view.Now),
            CatchingUpSince = AutopilotMemory.Since(before.CatchingUpSince,
                now.Learners.Where(learner => learner.PromoteWhenCaughtUp).Select(learner => learner.Id), view.Now),
            FailedAt =
                before.FailedAt.RemoveRange(
                    before.FailedAt.Where(failed => view.Now - failed.Value >= rules.RetryAfter)
                        .Select(failed => failed.Key)),
        };
    }

    /// <summary>Whether a learner could vote: cluster and Raft agree on it, and it has nearly the whole log.</summary>
    static bool IsWell(AutopilotView view, AutopilotRules rules, RaftConfigurationMember member) =>
        member is { Role: RaftMemberRole.Learner, Storage: not null, PromoteWhenCaughtUp: false }
        && view.Claims.TryGetValue(member.Id, out var there)
        && there is { IsUp: true, IsLearner: false, Storage: null } && there.Address == member.Address
        && view.IsHeard(member.Id) && view.PeerOf(member.Id) is { State: RaftPeerState.Replicate } peer
        && peer.Lag <= rules.MaxLag;

    /// <summary>Whether neither a claim nor Raft shows it. False for an id with several claims.</summary>
    static bool IsDead(AutopilotView view, RaftConfigurationMember member) =>
        !view.IsHeard(member.Id) && !view.Disputed.Contains(member.Id)
        && view.Claims.GetValueOrDefault(member.Id) is not { IsReachable: true, Storage: null };

    AutopilotDecision Decide()
    {
        if (_view.IsLeaving) return Nothing($"node {_view.Self} leaves the cluster; the next leader decides");
        if (_now.IsJoint || !_now.IsCommitted)
            return Nothing($"the configuration of index {_now.Index} is {(_now.IsJoint ? "joint" : "not committed")} "
                + "yet");
        var (heard, voters) = (_now.Voters.Count(voter => _view.IsHeard(voter.Id)), _now.Voters.Count());
        // A leader that is cut off could commit no change.
        if (heard < MajorityOf(voters))
            return Nothing($"only {heard} of {voters} voters are heard, and {MajorityOf(voters)} are needed to change "
                + "anything");

        foreach (var (action, reason) in Candidates())
        {
            if (WhyNot(action) is { } unsafely) Wait($"{action.What}: not done, {unsafely}");
            else if (_memory.FailedAt.TryGetValue(action.What, out var failed))
                Wait($"{action.What}: it failed {Seconds(_view.Now - failed)} ago, and is tried again after "
                    + $"{Seconds(_rules.RetryAfter)}");
            else return new AutopilotDecision(action, reason);
        }

        foreach (var id in _view.Disputed) Wait($"node {id} is claimed by several cluster members");
        return Nothing(_waits.Count == 0 ? "the members are as they should be" : string.Join("; ", _waits));
    }

    /// <summary>The most urgent first.</summary>
    IEnumerable<(AutopilotStep Action, string Reason)> Candidates() =>
        [.. Moves(), .. Replacements(), .. Promotions(), .. Additions(), .. LostDisks(), .. Removals()];

    IEnumerable<(AutopilotStep, string)> Moves()
    {
        foreach (var member in _now.Members)
        {
            if (_view.Claims.GetValueOrDefault(member.Id) is not { Storage: null } there
                || there.Address == member.Address) continue;
            // Roles can be wrong: the node itself must answer from there.
            if (!there.IsServing || _view.SpeaksFrom(member.Id) != there.Address)
            {
                Wait($"node {member.Id} has not answered yet from {there.Address}, its address in the cluster");
                continue;
            }

            var moved = Wanted().Select(wanted => wanted.Member.Id == member.Id
                ? wanted with { Member = new RaftMember(member.Id, there.Address) }
                : wanted);
            var what = $"moves node {member.Id} from {member.Address} to {there.Address}";
            yield return (Act(AutopilotStepKind.Move, what, moved),
                "the cluster has it there, and it answers from there");
        }
    }

    IEnumerable<(AutopilotStep, string)> Replacements()
    {
        if (_now.Voters.Count() > _rules.MaxVoters || Promotable().FirstOrDefault() is not { } learner) yield break;
        foreach (var dead in LongDead(RaftMemberRole.Voter))
        {
            yield return (Act(AutopilotStepKind.Replace,
                $"replaces the dead voter {dead.Id} by the learner {learner.Id}",
                Without(dead.Id).Select(wanted => Voting(wanted, [learner.Id]))),
                $"node {dead.Id} {WhyDead(dead.Id)}, node {learner.Id} {WhyWell(learner.Id)}");
        }
    }

    IEnumerable<(AutopilotStep, string)> Promotions()
    {
        var well = Promotable();
        if (well.Count == 0) yield break;
        var voters = _now.Voters.Count();
        var needed = voters % 2 == 0 ? 1 : 2;
        if (voters + needed > _rules.MaxVoters)
        {
            Wait($"node {well[0].Id} is ready to vote, but waits until a voter fails: there are {voters} voters, and "
                + $"max-voters is {_rules.MaxVoters}");
            yield break;
        }

        if (well.Count < needed)
        {
            Wait($"node {well[0].Id} is ready to vote, but waits for a second node: {voters + 1} voters survive no "
                + $"more failures than {voters}");
            yield break;
        }

        var promoted = well.Take(needed).Select(learner => learner.Id).ToList();
        var what = promoted.Count == 1 ? $"node {promoted[0]} a voter" : $"{Named(promoted)} voters";
        yield return (Act(AutopilotStepKind.Promote, $"makes {what}, {voters + needed} in all",
            Wanted().Select(wanted => Voting(wanted, promoted))),
            string.Join(", ", promoted.Select(id => $"node {id} {WhyWell(id)}")));
    }

    IEnumerable<(AutopilotStep, string)> Additions()
    {
        foreach (var (id, there) in _view.Claims)
        {
            if (_now.Find(id) is not null) continue;
            if (!there.IsUp)
            {
                Wait($"node {id} at {there.Address} is {there.State} in the cluster");
                continue;
            }

            var added = new RaftWantedMember(new RaftMember(id, there.Address), RaftMemberRole.Learner)
                { PromoteWhenCaughtUp = there is { Storage: not null, IsLearner: false } };
            yield return (Act(AutopilotStepKind.Add, $"adds node {added.Member} as a learner", [.. Wanted(), added]),
                there.Storage is null ? "it is Up and reachable in the cluster, and no member" : "it asks to join");
        }
    }

    /// <summary>
    /// A new storage answers under a member's name. The member goes first, as one name cannot stand for two storages;
    /// the group is no weaker for that, since the member is silent anyway. One at a time, so that a group gets one
    /// voter back before it gives up the next, unless that takes longer than <see cref="CatchUpWait"/>.
    /// </summary>
    IEnumerable<(AutopilotStep, string)> LostDisks()
    {
        foreach (var member in _now.Members)
        {
            if (_view.Claims.GetValueOrDefault(member.Id) is not { Storage: { } storage } claim
                || member.Storage is null || member.Storage == storage) continue;
            if (!_memory.DeadSince.ContainsKey(member.Id))
                Wait($"node {member.Id} is a member with storage {member.Storage}, which still answers. Two processes "
                    + "use this node id: stop one");
            else if (DeadFor(member.Id) < _rules.ReplaceAfter || claim.Age < _rules.ReplaceAfter)
                Wait($"node {member.Id} has a new storage, which replaces the old one once that is unreachable for "
                    + Seconds(_rules.ReplaceAfter));
            else if (Awaited().FirstOrDefault(learner => _view.IsHeard(learner.Id)) is { } before)
                Wait($"node {member.Id} is replaced when node {before.Id} has caught up, or after "
                    + Seconds(CatchUpWait));
            else
                yield return (Act(AutopilotStepKind.Replace, $"removes node {member.Id} with storage {member.Storage}",
                    Without(member.Id)), $"that storage is unreachable, and storage {storage} responds under its name");
        }
    }

    /// <summary>Learners first: they count for no majority.</summary>
    IEnumerable<(AutopilotStep, string)> Removals()
    {
        foreach (var dead in LongDead(RaftMemberRole.Learner).Concat(LongDead(RaftMemberRole.Voter)))
        {
            yield return (Act(AutopilotStepKind.Remove,
                $"removes the dead {dead.Role.ToString().ToLowerInvariant()} {dead.Id}", Without(dead.Id)),
                $"node {dead.Id} {WhyDead(dead.Id)}");
        }
    }

    /// <summary>Null if the change leaves the group no worse off.</summary>
    string? WhyNot(AutopilotStep step)
    {
        var change = step.Change;
        var voters = change.Members.Where(wanted => wanted.Role == RaftMemberRole.Voter)
            .Select(wanted => wanted.Member.Id).ToList();
        if (voters.Count < _now.Voters.Count() && voters.Count < _rules.MinVoters)
            return $"fewer voters than min-voters = {_rules.MinVoters} would be left";
        if (voters.Count(_view.IsHeard) is var heard && heard < MajorityOf(voters.Count))
            return $"of the {voters.Count} voters after the change only {heard} {(heard == 1 ? "is" : "are")} heard";
        if (change.Members.Count + _now.Voters.Count() > Configuration.MaxMembers)
            return $"a group has at most {Configuration.MaxMembers} members, the voters before the change included";
        return change.Members.GroupBy(wanted => wanted.Member.Address, StringComparer.Ordinal)
            .FirstOrDefault(same => same.Count() > 1) is { } shared
            ? $"{Named(shared.Select(wanted => wanted.Member.Id))} would both be at {shared.Key}"
            : null;
    }

    /// <summary>
    /// Learners that were well for long enough, the longest first; none while the leader promotes one.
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
        return [.. _now.Learners.Where(learner => _memory.StableSince.TryGetValue(learner.Id, out var since)
            && _view.Now - since >= _rules.StableAfter)
            .OrderBy(learner => _memory.StableSince[learner.Id]).ThenBy(learner => learner.Id)];
    }

    IEnumerable<RaftConfigurationMember> Awaited() => _now.Learners.Where(learner =>
        _memory.CatchingUpSince.TryGetValue(learner.Id, out var since) && _view.Now - since < CatchUpWait);

    /// <summary>The longest dead first.</summary>
    List<RaftConfigurationMember> LongDead(RaftMemberRole role)
    {
        if (!_rules.RemoveDead) return [];
        var dead = _now.Members.Where(member => member.Role == role && _memory.DeadSince.ContainsKey(member.Id))
            .OrderBy(member => _memory.DeadSince[member.Id]).ThenBy(member => member.Id).ToList();
        foreach (var member in dead.Where(member => DeadFor(member.Id) < _rules.RemoveDeadAfter))
            Wait($"node {member.Id} is dead for {Seconds(DeadFor(member.Id))} of {Seconds(_rules.RemoveDeadAfter)}");
        return [.. dead.Where(member => DeadFor(member.Id) >= _rules.RemoveDeadAfter)];
    }

    // The leader may have heard it between two looks.
    TimeSpan DeadFor(NodeId node) =>
        _view.Now - _memory.DeadSince[node] is var seen && _view.PeerOf(node)?.HeardAgo is { } silent && silent < seen
        ? silent
        : seen;

    string WhyDead(NodeId node) =>
        $"is {(_view.Claims.ContainsKey(node) ? "unreachable in" : "not a member of")} the cluster, and has not "
        + $"responded in Raft for {Seconds(DeadFor(node))}";

    string WhyWell(NodeId node) => $"is stable for {Seconds(_view.Now - _memory.StableSince[node])}";

    IEnumerable<RaftWantedMember> Wanted() => _now.Members.Select(member =>
        new RaftWantedMember(new RaftMember(member.Id, member.Address), member.Role)
            { PromoteWhenCaughtUp = member.PromoteWhenCaughtUp });

    IEnumerable<RaftWantedMember> Without(NodeId node) => Wanted().Where(wanted => wanted.Member.Id != node);

    static RaftWantedMember Voting(RaftWantedMember wanted, IReadOnlyCollection<NodeId> promoted) =>
        promoted.Contains(wanted.Member.Id) ? wanted with { Role = RaftMemberRole.Voter } : wanted;

    AutopilotStep Act(AutopilotStepKind kind, string what, IEnumerable<RaftWantedMember> members) =>
        new(kind, what, new RaftMembershipChange([.. members], _now.Index));

    void Wait(string what)
    {
        if (!_waits.Contains(what)) _waits.Add(what);
    }

    static AutopilotDecision Nothing(string reason) => new(null, reason);

    static int MajorityOf(int voters) => voters / 2 + 1;

    static string Named(IEnumerable<NodeId> nodes) => $"nodes {string.Join(" and ", nodes)}";

    static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.#", CultureInfo.InvariantCulture) + " s";
}
