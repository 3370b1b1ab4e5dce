using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings.Files;

/// <summary>Replaces <c>${...}</c> by values of the file or the environment, which Akka's parser cannot do.</summary>
internal sealed class HoconResolver(HoconValue root, Func<string, string?> environment)
{
    // The reader allows this much without substitutions: blocks, and lists within them.
    const int MaxDepth = 2 * HoconReader.MaxDepth;

    readonly HashSet<HoconValue> _resolving = new(ReferenceEqualityComparer.Instance);
    readonly HashSet<HoconValue> _above = new(ReferenceEqualityComparer.Instance);

    // The resolved values, each with one of its substitutions, which gives errors a line number.
    readonly Dictionary<HoconValue, Reference?> _origins = new(ReferenceEqualityComparer.Instance);
    readonly Dictionary<Deferred, IReadOnlyList<IHoconElement>> _earlier = [];
    readonly ExpansionBudget _budget = new();

    Reference? _last;

    public void Resolve() => ResolveBelow(root, null);

    // Visits a shared value once for each use, as Akka will, so the budget also bounds the size of the result.
    void ResolveBelow(HoconValue value, Reference? via)
    {
        ResolveOwn(value);
        via = _origins.GetValueOrDefault(value) ?? via;
        if (via is not null && _above.Count > MaxDepth) throw via.Error($"nests more than {MaxDepth} blocks or lists");
        if (!_above.Add(value)) throw via!.Error("leads back to itself");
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
    void ResolveOwn(HoconValue value)
    {
        if (_origins.ContainsKey(value) || value.Values.OfType<Deferred>().LastOrDefault() is not { } deferred) return;
        if (!_resolving.Add(value)) throw _last!.Error("leads back to itself");
        var expanded = Expanded(value.Values);
        value.Clear();
        value.Values.AddRange(expanded);
        _resolving.Remove(value);
        _origins[value] = deferred.Pieces.OfType<Reference>().FirstOrDefault();
    }

    List<IHoconElement> Expanded(IEnumerable<IHoconElement> elements)
    {
        var expanded = new List<IHoconElement>();
        foreach (var element in elements)
            expanded.AddRange(element is Deferred deferred ? Expanded(deferred) : [element]);
        return Joined(expanded);
    }

    IReadOnlyList<IHoconElement> Expanded(Deferred deferred)
    {
        _budget.Spend(deferred.Pieces, _last);
        var (pieces, isGiven, hasEarlier) = (new List<IHoconElement>(), false, false);
        foreach (var piece in deferred.Pieces)
        {
            var given = piece is Reference reference ? ValueOf(reference, deferred) : [piece];
            _budget.Spend(given, piece as Reference);
            isGiven |= given.Any(element => !IsSpace(element));
            hasEarlier |= ReferenceEquals(given, _earlier.GetValueOrDefault(deferred));
            pieces.AddRange(given);
        }

        pieces = Joined(pieces);
        // To merge the earlier value in a second time would double the work with each self-reference.
        if (isGiven && (hasEarlier || pieces is not [HoconObject])) return pieces;
        var earlier = EarlierOf(deferred);
        return !isGiven ? earlier : earlier is [HoconObject] ? Joined([.. earlier, .. pieces]) : pieces;
    }

    IReadOnlyList<IHoconElement> EarlierOf(Deferred deferred) =>
        _earlier.TryGetValue(deferred, out var known) ? known : _earlier[deferred] = Expanded(deferred.Earlier);

    IReadOnlyList<IHoconElement> ValueOf(Reference reference, Deferred deferred)
    {
        _last = reference;
        var path = Names(reference.Path);
        string[] nearer = [.. reference.Block, .. path];
        // A value may contain the key's earlier one: path = ${path}":/opt".
        var found = nearer.SequenceEqual(deferred.Key) || path.SequenceEqual(deferred.Key) ? EarlierOf(deferred)
            : Find(nearer) ?? (reference.Block.Count > 0 ? Find(path) : null) ?? [];
        if (found.Count > 0) return found;
        if (environment(reference.Path) is { } variable) return [new HoconLiteral { Value = variable }];
        return reference.IsOptional
            ? []
            : throw reference.Error(
                "is neither a setting of the file nor a variable of the environment; ${?...} may be absent");
    }

    List<IHoconElement>? Find(IReadOnlyList<string> path)
    {
        var value = root;
        foreach (var name in path)
        {
            ResolveOwn(value);
            if (value.GetObject()?.GetKey(name) is not { } inner) return null;
            value = inner;
        }

        ResolveOwn(value);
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

    // An empty quoted text is a value; whitespace between two pieces is not.
    static bool IsSpace(IHoconElement element) =>
        element is HoconLiteral { Value.Length: > 0 } text && string.IsNullOrWhiteSpace(text.Value);

    // Merges two blocks into a new one. It changes neither, because both may be used elsewhere.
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
        if (over.Values is [Deferred { Earlier.Count: 0 } deferred])
            return new HoconValue([new Deferred(deferred.Pieces, under.Values, deferred.Key)]);
        if (!over.IsObject()) return over;
        List<IHoconElement> both = [.. under.Values, .. over.Values];
        _budget.Spend(both, _last);
        return new HoconValue(both.Any(element => element is Unresolved) ? both : Joined(both));
    }
}
