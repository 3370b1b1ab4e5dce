namespace AkkaRaft.Tool;

/// <summary>The members of an enum with <see cref="FlagsAttribute"/>, as the schema has recorded them.</summary>
internal sealed class FlagSet
{
    readonly Dictionary<string, Int128> _numbers;
    readonly List<(string Name, Int128 Bits)> _single;

    public FlagSet(Dictionary<string, Int128> numbers)
    {
        _numbers = numbers;
        _single = [.. numbers.Where(member => !IsCombination(member.Value)).DistinctBy(member => member.Value)
            .OrderByDescending(member => member.Value).Select(member => (member.Key, member.Value))];
    }

    /// <summary>The SQL function <c>has_flag</c>, which answers as <see cref="Enum.HasFlag"/> does.</summary>
    /// <param name="sets">The enums that the value may belong to. If none fits, the names are compared.</param>
    /// <param name="value">Names or numbers, separated by commas.</param>
    /// <param name="flag">The same for the wanted flags.</param>
    /// <exception cref="InvalidQueryException">The flag is ambiguous or unknown.</exception>
    public static bool Test(List<FlagSet> sets, string value, string flag)
    {
        bool? answer = null;
        foreach (var set in sets)
        {
            if (set.BitsOf(value) is not { } bits || set.BitsOf(flag) is not { } wanted) continue;
            var has = (bits & wanted) == wanted;
            if (answer == !has)
                throw new InvalidQueryException($"has_flag cannot tell whether '{value}' has '{flag}', because that "
                    + "depends on the enum. Name the single flags, separated by commas");
            answer = has;
        }

        if (answer is { } agreed) return agreed;
        // A value with none of the recorded names may be of an enum that the schema lacks.
        if (sets.Exists(set => PartsOf(value).Any(set._numbers.ContainsKey))
            && sets.TrueForAll(set => set.BitsOf(flag) is null))
            throw new InvalidQueryException($"no enum in these tables has the flag '{flag}'. Check its spelling");
        return !PartsOf(flag).Except(PartsOf(value)).Any();
    }

    /// <summary>Whether the enum has exactly these numbers, and has them under these names.</summary>
    public bool Matches(Dictionary<string, string> namesByNumber) =>
        namesByNumber.Count == _numbers.Values.Distinct().Count()
        && namesByNumber.All(member => BitsOf(member.Value) is { } bits && bits == BitsOf(member.Key));

    /// <summary>Names each flag of a value, and never a combination. Bits without a name follow as a number.</summary>
    public string OneByOne(string value)
    {
        if (BitsOf(value) is not { } bits) return value;
        if (bits == 0) return _numbers.FirstOrDefault(member => member.Value == 0).Key ?? "0";
        var flags = _single.FindAll(flag => (bits & flag.Bits) == flag.Bits);
        var rest = flags.Aggregate(bits, (left, flag) => left & ~flag.Bits);
        return string.Join(',', flags.Select(flag => flag.Name)
            .Concat(rest == 0 ? [] : [rest.ToString(CultureInfo.InvariantCulture)]));
    }

    static string[] PartsOf(string value) =>
        value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    bool IsCombination(Int128 bits) => bits == _numbers.Values.Where(other => other != bits && (bits & other) == other)
        .Aggregate(Int128.Zero, (all, other) => all | other);

    Int128? BitsOf(string value)
    {
        var all = Int128.Zero;
        foreach (var part in PartsOf(value))
        {
            if (!_numbers.TryGetValue(part, out var bits)
                && !Int128.TryParse(part, CultureInfo.InvariantCulture, out bits)) return null;
            all |= bits;
        }

        return all;
    }
}
