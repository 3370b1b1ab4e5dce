namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// All nodes begin with one configuration, or empty. The last one in a log is in force there (Raft 6, thesis 4.1), or,
/// where compacted, the committed one (Raft 7). Majorities of consecutive configurations overlap. A leader begins a
/// change after it has committed in its term, and the last change is committed (thesis 4.1).
/// </summary>
internal sealed class ConfigurationSafety(CommittedLog committed) : ClusterInvariant
{
    readonly PerNode<Past> _past = new();

    public override string Name => "Configuration Safety";

    public override string Section => "Raft 6, thesis 4.1";

    public override void OnJoined(NodeView node, ClusterView cluster) => OnStep(node, cluster);

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        if (node.State is not { } state) return;
        committed.Follow(node);
        var past = _past[node];
        if (!ReferenceEquals(past.State, state)) CheckInitialMembers(node, state, past, cluster);
        var before = past.Log.Base;
        var changed = past.Log.Follow(state.Log);
        if (changed is null && ReferenceEquals(past.Effective, state.Configuration)) return;
        if (changed == past.Log.Base.Index.Next && past.Log.Base != before) BeginAt(past, past.Log.Base.Index);
        if (changed is { } first) Read(node, state, past.Changes, first, cluster);

        past.Effective = state.Configuration;
        var (index, expected) = past.StartedEmpty && past.Changes.Count == 0
            ? (LogIndex.Zero, IsBootstrap(state.Configuration) ? state.Configuration : Configuration.Empty)
            : Last(past.Changes);
        var effective = state.Configurations.EffectiveIndex;
        // A snapshot does not record the index of its configuration.
        Holds((effective == index || (effective > index && effective == past.Snapshot))
            && state.Configuration.Equals(expected), cluster,
            $"{node} uses the voters {state.Configuration} of index {effective}, and the last ones in its log are "
            + $"{expected} of index {index}");
    }

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        if (effect is RestartLog restart) _past[node].Snapshot = restart.Base.Index;
    }

    /// <summary>Before the log's new base, only committed configurations count.</summary>
    void BeginAt(Past past, LogIndex index)
    {
        past.Changes.Clear();
        if (committed.ChangeAt(index) is { } change) past.Changes.Add(change);
    }

    void CheckInitialMembers(NodeView node, NodeState state, Past past, ClusterView cluster)
    {
        (past.State, past.Snapshot) = (state, state.Snapshot?.Last.Index ?? LogIndex.Zero);
        // A snapshot hides the first configuration.
        if (state.Snapshot is not null) return;
        var initialMembers = state.Configurations.CommittedAt(LogIndex.Zero);
        // A joining node learns the members from the log.
        past.StartedEmpty = initialMembers.Members.IsEmpty;
        if (past.StartedEmpty) return;
        committed.InitialMembers ??= (node.Id, initialMembers);
        var (first, expected) = committed.InitialMembers.Value;
        Holds(initialMembers.Equals(expected), cluster,
            $"{node} was bootstrapped with the voters {initialMembers}, and node {first} with {expected}");
    }

    void Read(NodeView node, NodeState state, List<(LogIndex Index, Configuration Configuration)> changes,
        LogIndex first, ClusterView cluster)
    {
        while (changes.Count > 0 && changes[^1].Index >= first) changes.RemoveAt(changes.Count - 1);
        for (var index = first; index <= state.Log.Last.Index; index = index.Next)
        {
            if (state.Log[index] is not ConfigurationEntry change) continue;
            if (IsBootstrap(change.Configuration) && changes.Count == 0)
                committed.InitialMembers ??= (node.Id, change.Configuration);
            var (before, old) = Last(changes);
            // A recovery gives up the old majorities, and its recovery epoch fences them off.
            Holds(change.Configuration.RecoveryEpoch != old.RecoveryEpoch
                || MajoritiesOverlap(old, change.Configuration),
                cluster,
                $"{node} has entry {change.Id}, which replaces the voters {old} by {change.Configuration}: two "
                + $"majorities of these can exist side by side");
            // With the same voters majorities overlap anyway.
            if (state.Leadership is { } leader && change.Term == state.Term
                && !HaveTheSameVoters(old, change.Configuration))
            {
                Holds(before <= state.CommitIndex, cluster,
                    $"{node} changes the voters with entry {change.Id}; the change of index {before} is not "
                    + $"committed, its commit index is {state.CommitIndex}");
                Holds(leader.FirstIndex <= state.CommitIndex, cluster,
                    $"{node} changes the voters with entry {change.Id}, and has not committed its no-op of index "
                    + $"{leader.FirstIndex}");
            }

            changes.Add((index, change.Configuration));
        }
    }

    (LogIndex Index, Configuration Configuration) Last(List<(LogIndex Index, Configuration Configuration)> changes) =>
        changes.Count > 0 ? changes[^1] : (LogIndex.Zero, committed.InitialMembers!.Value.Configuration);

    /// <summary>With auto-join the first member has the first configuration before any log has.</summary>
    static bool IsBootstrap(Configuration configuration) =>
        configuration.RecoveryEpoch != 0 && !Configuration.IsRecovery(configuration.RecoveryEpoch);

    /// <summary>A joint configuration needs all its majorities, so one overlapping pair is enough.</summary>
    static bool MajoritiesOverlap(Configuration left, Configuration right) =>
        left.Quorum.Majorities.Any(one => right.Quorum.Majorities.Any(other => MajoritiesOverlap(one, other)));

    static bool MajoritiesOverlap(MajorityQuorum left, MajorityQuorum right)
    {
        var common = left.Voters.Count(right.Contains);
        // Each side takes its own voters first, the rest from the common ones.
        var missing = Math.Max(0, left.Size - (left.Voters.Length - common))
            + Math.Max(0, right.Size - (right.Voters.Length - common));
        return missing > common;
    }

    static bool HaveTheSameVoters(Configuration left, Configuration right) =>
        left.Quorum.Majorities.Length == right.Quorum.Majorities.Length
        && Enumerable.Range(0, left.Quorum.Majorities.Length)
        .All(set => left.Quorum.Majorities[set].Voters.SequenceEqual(right.Quorum.Majorities[set].Voters));

    sealed class Past
    {
        public NodeState? State { get; set; }

        /// <summary>The index of the snapshot that the node started from or last installed.</summary>
        public LogIndex Snapshot { get; set; }

        public LogMirror Log { get; } = new();

        public List<(LogIndex Index, Configuration Configuration)> Changes { get; } = [];

        public Configuration? Effective { get; set; }

        public bool StartedEmpty { get; set; }
    }
}
