namespace AkkaRaft.Consensus;

/// <summary>
/// Raises the log's format version (<c>Formats</c>) after an upgrade, by a no-op in the new format. The leader does so
/// only when every member reads it, because an older release cannot read any entry after the switch.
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

        if (next == Formats.GroupClock) leader.Clock = (TimeSpan.Zero, node.Now.Monotonic);
        // A no-op with a random seed tells the state machines that a leadership begins: they discard the fragments of a
        // large command, and abandon a comparison of their states. Seeds exist from format 5 (Tables) on, so at a later
        // switch this leader has logged its seed already, and may have both in flight.
        var entry = next > Formats.Tables ? NoOp(node, next) with { Seed = 0, Origin = 0 } : NoOp(node, next);
        LeaderReplication.Append(node, [entry], effects);
    }

    /// <summary>A leader's first entry of a format.</summary>
    public static NoOpEntry NoOp(NodeState node, int format) =>
        new(new EntryId(node.Log.Last.Index.Next, node.Term), Proposals.Timestamp(node))
        {
            Moment = GroupClock.Next(node) with { Format = format },
            Seed = format >= Formats.Tables ? node.Seed : 0,
            Origin = format >= Formats.Tables ? OriginOf(node) : 0,
            IsTransactional = BeginsTransactional(node),
        };

    /// <summary>
    /// A value that changes whenever committed entries may have been lost. A restore has another cluster id, and a
    /// forced recovery another epoch. Both, and a start that accepts lost journal rows, also skip a million terms. Half
    /// as many elections change it too, which only pauses timers and outbox messages.
    /// </summary>
    public static ulong OriginOf(NodeState node) => node.Options.ClusterHash
        ^ (Configuration.IsRecovery(node.Configuration.RecoveryEpoch) ? node.Configuration.RecoveryEpoch : 0)
        ^ (ulong)(node.Term.Value / (ManualRecovery.TermsAhead / 2));

    /// <summary>
    /// The format of a new leader's no-op. A new group starts in the newest format, from 5 on, that all its members
    /// can read. It does not wait for a late initial member, and assumes that this member runs release 0.4, because
    /// format 6 has all that a state machine needs to serve. A <c>Migration</c> needs format 7, so such a build
    /// assumes that. A late member of an older release refuses the entries explicitly.
    /// </summary>
    public static int OfFirstEntry(NodeState node)
    {
        if (!IsNewGroup(node.Log)) return node.LastMoment.Format;
        var shared = node.Configuration.Members.Where(member => member.Id != node.Self)
            .Select(member => node.PeerFormats.GetValueOrDefault(member.Id,
                node.Options.HasMigration ? Formats.Migrations : Formats.Transactions))
            .Append(node.Options.MaxFormat).Min();
        if (BeginsTransactional(node)) return Math.Max(shared, Formats.Transactions);
        // A voter that has not reported its format may run release 0.1, which never reports one.
        return shared >= Formats.Tables
            && node.VotesGranted.All(voter => voter == node.Self || node.PeerFormats.ContainsKey(voter))
                ? shared
                : node.LastMoment.Format;
    }

    /// <summary>Whether all members read a newer format, so that the switch only waits for contact with them.</summary>
    public static bool IsPending(NodeState node) => node.LastMoment.Format < node.Options.MaxFormat
        && node.Configuration.Members.All(member => member.Id == node.Self
            || node.PeerFormats.GetValueOrDefault(member.Id, Formats.First) > node.LastMoment.Format);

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

    static bool BeginsTransactional(NodeState node) => node.Options.BeginsTransactional && IsNewGroup(node.Log);

    /// <summary>
    /// Whether no leader has written to the log. Every leader begins with a no-op, so a log with only configurations is
    /// that of an empty node after a forced recovery. Such a group has no data in an older format. If it started in
    /// format 1, it would lack timers and transactions until each of the other survivors had rejoined.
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
        node.PeerFormats.GetValueOrDefault(member, Formats.First) >= format
        && leader.Peers.GetValueOrDefault(member) is { Leaves: null, HasAnswered: true } peer
        && node.Now.Monotonic - peer.LastContact <= node.Options.ElectionTimeoutMax;
}
