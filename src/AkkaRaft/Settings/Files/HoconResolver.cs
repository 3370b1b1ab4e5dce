using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings.Files;

/// <summary>Replaces <c>${...}</c> by values of the file or the environment, which Akka's parser cannot do.</summary>
internal sealed class HoconResolver(HoconValue root, Func<string, string?> environment)
{
    // The reader allows this much without substitutions: blocks, and lists within them.
    const int Deepest = 2 * HoconReader.Deepest;

    readonly HashSet<HoconValue> _underWay = new(ReferenceEqualityComparer.Instance);
    readonly HashSet<HoconValue> _above = new(ReferenceEqualityComparer.Instance);

    // The values that are settled, each with a substitution in it, for the line of an error.
    readonly Dictionary<HoconValue, Reference?> _origins = new(ReferenceEqualityComparer.Instance);
    readonly Dictionary<Late, IReadOnlyList<IHoconElement>> _earlier = [];
    readonly ExpansionBudget _budget = new();

    Reference? _last;

    public void Resolve() => ResolveBelow(root, null);

    // Visits a shared value once for each place that has it, as Akka will. So the budget also bounds the result.
    void ResolveBelow(HoconValue value, Reference? via)
    {
        Settle(value);
        via = _origins.GetValueOrDefault(value) ?? via;
        if (via is not null && _above.Count > Deepest) throw via.Wrong($"nests more than {Deepest} blocks or lists");
        if (!_above.Add(value)) throw via!.Wrong("leads back to itself");
        _budget.Spend(value.Values, via);
        foreach (var element in value.Values)
        {
            if (element is HoconArray list)
            {
                foreach (var item in list) ResolveBelow(item, via);
                list.RemoveAll(item => item.Values.Count == 0);
            }
            else if (element is HoconObject block)
            {
                foreach (var (name, inner) in block.Items.ToList())
                {
                    ResolveBelow(inner, via);
                    // "a =" keeps its key; a key whose variables are not set is removed.
                    if (inner.Values.Count == 0 && _origins.ContainsKey(inner)) block.Items.Remove(name);
                }
            }
        }

        _above.Remove(value);
    }

    // Resolves the value itself; the values in its block are resolved when they are needed.
    void Settle(HoconValue value)
    {
        if (_origins.ContainsKey(value) || value.Values.OfType<Late>().LastOrDefault() is not { } late) return;
        if (!_underWay.Add(value)) throw _last!.Wrong("leads back to itself");
        var settled = Settled(value.Values);
        value.Clear();
        value.Values.AddRange(settled);
        _underWay.Remove(value);
        _origins[value] = late.Pieces.OfType<Reference>().FirstOrDefault();
    }

    List<IHoconElement> Settled(IEnumerable<IHoconElement> elements)
    {
        var settled = new List<IHoconElement>();
        foreach (var element in elements) settled.AddRange(element is Late late ? Settled(late) : [element]);
        return Joined(settled);
    }

    IReadOnlyList<IHoconElement> Settled(Late late)
    {
        _budget.Spend(late.Pieces, _last);
        var (pieces, isGiven, hasEarlier) = (new List<IHoconElement>(), false, false);
        foreach (var piece in late.Pieces)
        {
            var given = piece is Reference reference ? ValueOf(reference, late) : [piece];
            _budget.Spend(given, piece as Reference);
            isGiven |= given.Any(element => !IsSpace(element));
            hasEarlier |= ReferenceEquals(given, _earlier.GetValueOrDefault(late));
            pieces.AddRange(given);
        }

        pieces = Joined(pieces);
        // To merge the earlier value in a second time would double the work with each self-reference.
        if (isGiven && (hasEarlier || pieces is not [HoconObject])) return pieces;
        var earlier = EarlierOf(late);
        return !isGiven ? earlier : earlier is [HoconObject] ? Joined([.. earlier, .. pieces]) : pieces;
    }

    IReadOnlyList<IHoconElement> EarlierOf(Late late) =>
        _earlier.TryGetValue(late, out var known) ? known : _earlier[late] = Settled(late.Earlier);

    IReadOnlyList<IHoconElement> ValueOf(Reference reference, Late late)
    {
        _last = reference;
        var path = Names(reference.Path);
        string[] nearer = [.. reference.Block, .. path];
        // A value may contain the key's earlier one: path = ${path}":/opt".
        var found = nearer.SequenceEqual(late.Key) || path.SequenceEqual(late.Key) ? EarlierOf(late)
            : Find(nearer) ?? (reference.Block.Count > 0 ? Find(path) : null) ?? [];
        if (found.Count > 0) return found;
        if (environment(reference.Path) is { } variable) return [new HoconLiteral { Value = variable }];
        return reference.IsOptional
            ? []
            : throw reference.Wrong(
                "is neither a setting of the file nor a variable of the environment; ${?...} may be absent");
    }

    List<IHoconElement>? Find(IReadOnlyList<string> path)
    {
        var value = root;
        foreach (var name in path)
        {
            Settle(value);
            if (value.GetObject()?.GetKey(name) is not { } inner) return null;
            value = inner;
        }

        Settle(value);
        return value.Values;
    }

    static string[] Names(string path) =>
    [
        .. path.Split('"').SelectMany((part, i) => i % 2 == 1
            ? [part]
            : part.Split('.', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)),
    ];

    // Merges blocks; a block replaces an earlier text. Space beside blocks and lists is ignored.
    List<IHoconElement> Joined(IEnumerable<IHoconElement> elements)
    {
        var joined = new List<IHoconElement>();
        var all = elements.ToList();
        var isText = all.All(element => element is HoconLiteral);
        foreach (var element in all)
        {
            if (!isText && IsSpace(element)) continue;
            if (element is HoconObject block)
            {
                var under = joined.OfType<HoconObject>().LastOrDefault();
                joined.Clear();
                joined.Add(under is null ? block : Over(under, block));
            }
            else
            {
                joined.Add(element);
            }
        }

        return joined;
    }

    // An empty text in quotes is a value; space between two pieces is none.
    static bool IsSpace(IHoconElement element) =>
        element is HoconLiteral { Value.Length: > 0 } text && string.IsNullOrWhiteSpace(text.Value);

    // Changes neither: both may be used elsewhere.
    HoconObject Over(HoconObject under, HoconObject over)
    {
        _budget.Spend(under.Items.Count + over.Items.Count, _last);
        var merged = new HoconObject();
        foreach (var (name, value) in under.Items) merged.Items[name] = value;
        foreach (var (name, value) in over.Items)
            merged.Items[name] = merged.Items.TryGetValue(name, out var other) ? Over(other, value) : value;
        return merged;
    }

    HoconValue Over(HoconValue under, HoconValue over)
    {
        if (ReferenceEquals(under, over)) return over;
        if (over.Values is [Late { Earlier.Count: 0 } late])
            return new HoconValue([new Late(late.Pieces, under.Values, late.Key)]);
        if (!over.IsObject()) return over;
        List<IHoconElement> both = [.. under.Values, .. over.Values];
        _budget.Spend(both, _last);
        return new HoconValue(both.Any(element => element is Unresolved) ? both : Joined(both));
    }
}
