namespace AkkaRaft.Consensus;

/// <summary>
/// Decides the log's format version (<c>Formats</c>). A leader's first entry has at least <see cref="Formats.Oldest"/>,
/// which every member reads. A newer format begins with a no-op once all members read it, because an older release
/// cannot read any entry after the switch.
/// </summary>
internal static class FormatSwitch
{
    /// <summary>Records a peer's highest readable format, which it reports at least once per start.</summary>
    public static void OnPeerFormat(NodeState node, PeerFormatSeen told, Effects effects)
    {
        node.PeerFormats[told.Node] = told.Newest;
        Advance(node, effects);
    }

    public static void Advance(NodeState node, Effects effects)
    {
        var next = node.LastMoment.Format + 1;
        if (next > node.Options.MaxFormat) return;
        if (node.Leadership is not { Transfer: null } leader || node.CommitIndex < leader.FirstIndex) return;
        if (!node.Configuration.Members.All(member => member.Id == node.Self
            || IsReachableAndReads(node, leader, member.Id, next))) return;

        // It has no seed. One would tell the state machines that a leadership begins, and they would discard the
        // fragments of a large command, and abandon a comparison of their states.
        LeaderReplication.Append(node, [NoOp(node, next)], effects);
    }

    /// <summary>A new leader's no-op.</summary>
    public static NoOpEntry FirstEntry(NodeState node) => NoOp(node, OfFirstEntry(node)) with
    {
        Seed = node.Seed,
        Origin = OriginOf(node),
        IsTransactional = node.Options.BeginsTransactional && IsNewGroup(node.Log),
    };

    /// <summary>
    /// A value that changes whenever committed entries may have been lost. A restore has another cluster id, and a
    /// forced recovery another epoch. Both, and a start that accepts lost journal rows, also skip a million terms. Half
    /// as many elections change it too, which only pauses timers and outbox messages.
    /// </summary>
    public static ulong OriginOf(NodeState node) => node.Options.ClusterHash
        ^ (Configuration.IsRecovery(node.Configuration.RecoveryEpoch) ? node.Configuration.RecoveryEpoch : 0)
        ^ (ulong)(node.Term.Value / (ManualRecovery.TermsAhead / 2));

    /// <summary>Whether all members read a newer format, so that the switch only waits for contact with them.</summary>
    public static bool IsPending(NodeState node) => node.LastMoment.Format < node.Options.MaxFormat
        && node.Configuration.Members.All(member => member.Id == node.Self
            || node.PeerFormats.GetValueOrDefault(member.Id) > node.LastMoment.Format);

    /// <summary>Why the group of this leader stays in its format; null if it has the newest, or switches now.</summary>
    public static string? HeldUp(NodeState node)
    {
        var next = node.LastMoment.Format + 1;
        if (next > Formats.Newest) return null;
        if (next > node.Options.MaxFormat)
            return $"format {next} waits, since max-format is {node.Options.MaxFormat} here";
        List<string> waiting =
        [
            .. node.Configuration.Members.Where(member => member.Id != node.Self
                && !IsReachableAndReads(node, node.Leadership!, member.Id, next))
                .Select(member => node.PeerFormats.TryGetValue(member.Id, out var reads) && reads < next
                    ? $"node {member.Id}, which reads format {reads}"
                    : $"node {member.Id}, which is unreachable"),
        ];
        return waiting.Count == 0 ? null : $"format {next} waits for {string.Join(", ", waiting)}";
    }

    static NoOpEntry NoOp(NodeState node, int format) =>
        new(new EntryId(node.Log.Last.Index.Next, node.Term), Proposals.Timestamp(node))
            { Moment = GroupClock.Next(node) with { Format = format } };

    /// <summary>A new group starts in the newest format that all its members are known to read.</summary>
    static int OfFirstEntry(NodeState node)
    {
        var format = node.LastMoment.Format;
        if (IsNewGroup(node.Log))
        {
            format = node.Configuration.Members.Where(member => member.Id != node.Self)
                .Select(member => node.PeerFormats.GetValueOrDefault(member.Id)).Append(node.Options.MaxFormat).Min();
        }

        return Math.Max(format, Formats.Oldest);
    }

    /// <summary>
    /// Whether no leader has written to the log. Every leader begins with a no-op, so a log with only configurations is
    /// that of an empty node after a forced recovery. Such a group has no data in an older format.
    /// </summary>
    static bool IsNewGroup(RaftLog log)
    {
        if (log.Base != EntryId.Zero) return false;
        var index = log.Base.Index.Next;
        while (index <= log.Last.Index && log[index] is ConfigurationEntry) index = index.Next;
        return index > log.Last.Index;
    }

    // An unreachable member may come back as an older release.
    static bool IsReachableAndReads(NodeState node, LeaderState leader, NodeId member, int format) =>
        node.PeerFormats.GetValueOrDefault(member) >= format
        && leader.Peers.GetValueOrDefault(member) is { Leaves: null, HasAnswered: true } peer
        && node.Now.Monotonic - peer.LastContact <= node.Options.ElectionTimeoutMax;
}
