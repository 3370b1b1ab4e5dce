namespace AkkaRaft.Node;

/// <summary>
/// The peers' reports to an empty node, and the two rounds that the first initial member runs: all initial members
/// report that they are empty, and all accept a first configuration with their storage ids (an "attempt" to form the
/// group). It does no I/O, and never treats a timeout as an answer.
/// </summary>
internal sealed class BootstrapRounds(Configuration initial)
{
    /// <summary>Far more than a group has members.</summary>
    const int MaxNodes = 256;

    readonly SortedDictionary<NodeId, (StorageId Storage, JoinReport Report)> _reports = [];
    readonly Dictionary<NodeId, int> _offeredAfter = [];
    readonly Dictionary<NodeId, Term> _accepted = [];

    NodeId? _committed;

    public NodeId First => initial.Members[0].Id;

    /// <summary>This node's own attempt, in progress or complete.</summary>
    public Configuration? Attempt { get; private set; }

    /// <summary>
    /// A node that forbids a bootstrap. Uncommitted entries count until their storage is replaced; committed ones until
    /// this node restarts.
    /// </summary>
    public NodeId? NodeWithData =>
        _committed ?? _reports.Where(known => known.Value.Report.HasData).Select(known => (NodeId?)known.Key)
            .FirstOrDefault();

    /// <summary>Initial members that have not reported that they are empty.</summary>
    public IEnumerable<NodeId> Missing => initial.Members.Select(member => member.Id)
        .Where(id => !_reports.TryGetValue(id, out var known) || known.Report.Data != JoinData.Empty);

    /// <summary>The core's input once all have accepted <see cref="Attempt"/>; null before.</summary>
    public Bootstrap? Complete => Attempt is not null && _accepted.Count == initial.Members.Length
        ? new Bootstrap(Attempt, _accepted.Values.Max())
        : null;

    /// <summary>Whether the attempt is for exactly these initial members.</summary>
    public bool Fits(Configuration attempt) => attempt.RecoveryEpoch != 0
        && attempt.Members.All(member => member.Storage is not null)
        && new Configuration(attempt.Members.Select(member => new Member(member.Id, member.Address))).Equals(initial);

    /// <summary>Records a node's report, which may be this node's own.</summary>
    public void Hear(NodeId from, StorageId storage, JoinReport report)
    {
        if (report.Data == JoinData.Committed) _committed ??= from;
        if (report.Data == JoinData.Empty && report.RecoveryEpoch == Attempt?.RecoveryEpoch
            && Attempt.Names(from, storage))
            _accepted.TryAdd(from, report.Term);
        var isKnown = _reports.TryGetValue(from, out var known);
        var isLate = isKnown && known.Storage == storage && !report.HasData
            && (known.Report.HasData || report.Attempts < known.Report.Attempts);
        if (!isLate && (isKnown || _reports.Count < MaxNodes)) _reports[from] = (storage, report);
    }

    /// <summary>
    /// For the first initial member: begins an attempt if all are empty, and the last one has failed.
    /// </summary>
    public bool TryBegin(Func<ulong> entropy)
    {
        if (NodeWithData is not null || Missing.Any() || (Attempt is not null && !HasFailed(Attempt))) return false;
        Attempt = new Configuration(initial.Members.Select(member =>
            member with { Storage = _reports[member.Id].Storage }))
        {
            RecoveryEpoch = Configuration.BootstrapEpoch(entropy()),
        };
        _accepted.Clear();
        foreach (var member in initial.Members) _offeredAfter[member.Id] = _reports[member.Id].Report.Attempts;
        return true;
    }

    /// <summary>The offer of this node's attempt; null unless that node has yet to accept it.</summary>
    public BootstrapOffer? OfferTo(NodeId node) =>
        Attempt is not null && NodeWithData is null && !_accepted.ContainsKey(node)
        && _offeredAfter.TryGetValue(node, out var after)
            ? new BootstrapOffer(Attempt, after)
            : null;

    bool HasFailed(Configuration attempt) => attempt.Members.Any(member => _reports[member.Id] is var (storage, report)
        && (storage != member.Storage
            || (report.Attempts > _offeredAfter[member.Id] && report.RecoveryEpoch != attempt.RecoveryEpoch)));
}
