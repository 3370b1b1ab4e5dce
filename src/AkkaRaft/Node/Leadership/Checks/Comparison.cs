using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// One comparison of the replicas (a "check"), at the leader. All members hash their state. If two differ, it narrows
/// the range of rows with those two until one row is left. It uses no actor and no clock.
/// </summary>
/// <remarks>
/// Transactions give all replicas the same bytes, which are much cheaper to hash than decoded values. But different
/// bytes prove nothing: the rows may be from a time when each node's own build wrote them. So they are then decoded.
/// </remarks>
internal sealed class Comparison(EntryId check, IEnumerable<NodeId> members, LogIndex equalAt, bool beginsWithBytes)
{
    const int MaxKeyLength = 500;

    readonly SortedDictionary<NodeId,
        DigestReply?> _round = new(members.ToDictionary(id => id, _ => (DigestReply?)null));

    // The result of the first round, in which all members hash all rows; null before.
    RaftStateCheck? _found;

    public DigestRange Range { get; private set; } = DigestRange.All(check) with { IsOfBytes = beginsWithBytes };

    /// <summary>The members whose digest of <see cref="Range"/> is missing.</summary>
    public IReadOnlyList<NodeId> Awaited =>
        [.. _round.Where(member => member.Value is null).Select(member => member.Key)];

    /// <summary>The outcome of the check; null while it runs.</summary>
    public RaftStateCheck? Result { get; private set; }

    /// <summary>The digest of all rows, if the compared members have the same one.</summary>
    public DigestReply? Common { get; private set; }

    public void GiveUp(NodeId member) => Add(new DigestReply(member, Range) { WhyNone = "did not answer" });

    public void Add(DigestReply digest)
    {
        if (digest.Range != Range || !_round.TryGetValue(digest.From, out var known) || known is not null) return;
        _round[digest.From] = digest.WhyNone is null && digest.Hashes.Count != Range.Parts
            ? digest with { WhyNone = "sent a malformed digest" }
            : digest;
        if (_round.ContainsValue(null)) return;
        List<DigestReply> digests = [.. _round.Values.OfType<DigestReply>()];
        if (_found is null) Compare(digests);
        else if (digests is [{ WhyNone: null } one, { WhyNone: null } other]) Narrow(_found, one, other);
        else Result = _found;
    }

    void Compare(List<DigestReply> digests)
    {
        // Different type contracts hash equal data differently, so only replicas with equal contracts are compared. A
        // group of them that shows a difference takes precedence.
        var compared = digests.Where(digest => digest.WhyNone is null).GroupBy(digest => digest.Contracts)
            .Select(alike => alike.GroupBy(digest => (digest.Rows, digest.Hashes[0]))
                .OrderByDescending(equal => equal.Count()).Select(equal => equal.ToList()).ToList())
            .OrderByDescending(sets => (sets.Count > 1, sets.Sum(equal => equal.Count))).FirstOrDefault() ?? [];
        if (Range.IsOfBytes && compared.Count > 1)
        {
            Range = DigestRange.All(check);
            foreach (var digest in digests.Where(digest => digest.WhyNone is null)) _round[digest.From] = null;
            return;
        }

        List<NodeId> nodes = [.. compared.SelectMany(equal => equal).Select(digest => digest.From).Order()];
        _found = new RaftStateCheck(check.Index, nodes,
            [.. digests.Where(digest => !nodes.Contains(digest.From)).Select(digest => new RaftSkippedReplica(
                digest.From, digest.WhyNone ?? ReplicaDigests.NotComparable))],
            compared.Count < 2 ? null : new RaftDivergence(equalAt, check.Index,
                [.. compared.Select(equal => equal.Select(digest => digest.From).ToList())]));
        if (compared is [[var common, ..]]) Common = common;
        if (compared is not [[var one, ..], [var other, ..], ..] || (one.Table ?? other.Table) == "") Result = _found;
        else Ask(one, other, 0, Math.Max(one.Rows, other.Rows));
    }

    void Narrow(RaftStateCheck found, DigestReply one, DigestReply other)
    {
        if (Range.Parts > 1)
        {
            var part = one.Hashes.Zip(other.Hashes, (left, right) => left == right).TakeWhile(same => same).Count();
            Ask(one, other, Range.First + (part * Range.Step), Range.Step);
            return;
        }

        // If one replica lacks a row, the other has its next row here, which is not the difference.
        var first = other.Table is null || (one.Table is not null && Order(one, other) <= 0) ? one : other;
        var key = KeyText.Of([.. first.Key]);
        Result = first.Table is null ? found : found with
        {
            Divergence = found.Divergence! with
                { Table = first.Table, Key = key.Length > MaxKeyLength ? $"{key[..MaxKeyLength]} ..." : key },
        };
    }

    void Ask(DigestReply one, DigestReply other, long first, long rows)
    {
        var parts = (int)Math.Clamp(rows, 1, DigestRange.MaxParts);
        Range = new DigestRange(check, first, Math.Max(1, (rows + parts - 1) / parts), parts);
        _round.Clear();
        (_round[one.From], _round[other.From]) = (null, null);
    }

    static int Order(DigestReply one, DigestReply other)
    {
        var byTable = string.CompareOrdinal(one.Table, other.Table);
        return byTable != 0 ? byTable : one.Key.ToArray().AsSpan().SequenceCompareTo(other.Key.ToArray());
    }
}
