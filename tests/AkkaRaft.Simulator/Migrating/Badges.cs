using AkkaRaft.Consensus;

namespace AkkaRaft.Simulator.Migrating;

public sealed class Badge
{
    public int Id { get; init; }

    public int Code { get; set; }

    public DateTimeOffset? Until { get; set; }

    public IEnumerable<string> Tags() => Enumerable.Range(0, Code % 4).Select(tag => new string('t', 60 + tag));
}

/// <summary>
/// An indexed table, which the stock's commands write on the side. The old build has one index and admits duplicate
/// codes. The next one adds a unique index, one with several keys, and expiry, which take several slices to build.
/// </summary>
internal sealed class Badges
{
    const int Rows = 14;
    const int Codes = 61;

    readonly TrackedTable<int, Badge> _badges;
    readonly TableIndex<(int, int), Badge> _byGroup;
    readonly UniqueIndex<int, Badge>? _byCode;
    readonly TableIndex<string, Badge>? _byTag;

    public Badges(TrackedTable<int, Badge> badges, bool isNext)
    {
        (_badges, _byGroup) = (badges, badges.Index("group", badge => (badge.Code % 3, badge.Id)));
        if (!isNext) return;
        _byCode = badges.UniqueIndex("code", badge => badge.Code);
        _byTag = badges.MultiIndex("tag", badge => badge.Tags());
        badges.ExpireAt(badge => badge.Until);
    }

    /// <summary>Makes changes that follow from a random number. A duplicate refuses the whole command.</summary>
    public void Write(int random, DateTimeOffset now)
    {
        var (id, code) = (random % Rows, random % Codes);
        if (random % 101 == 0) _badges.Clear();
        if (_badges.Find(id) is not { } badge)
        {
            DateTimeOffset? until = random % 3 == 0 ? now.AddSeconds(code / 20d) : null;
            _badges.Add(new Badge { Id = id, Code = code, Until = until });
        }
        else if (random % 5 == 0)
        {
            _badges.Remove(id);
        }
        else if (random % 5 == 1 && _badges.Last().Value is var other)
        {
            (badge.Code, other.Code) = (other.Code, badge.Code);
            return;
        }
        else
        {
            // Half of these need no unfinished index, and so run in the middle of its build.
            if (random % 11 < 5) (badge.Code, badge.Until) = (code, null);
            else badge.Until = now.AddSeconds(code / 10d);
            _badges.Update(badge);
        }

        if (random % 13 < 3 && !AreLookupsRight()) Invariant.Broken("a command's lookup differs from a filtered scan");
    }

    /// <summary>In a step: gives each row a code of its own, which is above all others.</summary>
    public void Renumber()
    {
        foreach (var badge in _byGroup.Values) badge.Code = Codes + badge.Id;
    }

    public bool AreLookupsRight()
    {
        var (all, tag) = (_badges.Values.ToList(), new string('t', 61));
        return Finds(_byGroup.Matching(1), all.Where(badge => badge.Code % 3 == 1))
            && Finds(_byCode?.From(20), all.Where(badge => badge.Code >= 20).OrderBy(badge => badge.Code))
            && Finds(_byTag?[tag], all.Where(badge => badge.Tags().Contains(tag)));
    }

    static bool Finds<TKey>(TableRange<TKey, Badge>? lookup, IEnumerable<Badge> scanned) where TKey : notnull =>
        lookup?.Values.Select(badge => badge.Id).SequenceEqual(scanned.Select(badge => badge.Id)) != false;
}
