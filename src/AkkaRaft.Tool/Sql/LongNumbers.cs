namespace AkkaRaft.Tool;

/// <summary>Gives each number of over 15 digits a floating-point number that stands for it in SQLite.</summary>
/// <remarks>
/// A decimal must be a number for SQLite, or it would be text in some expressions. Its stand-in is the nearest number
/// that belongs to neither a short decimal nor another long one, so the output and a sum can find its digits again. The
/// search leads away from the nearest short decimal, which keeps the number on the right side of that one.
/// </remarks>
internal sealed class LongNumbers
{
    /// <summary>The short decimal that is nearest to the end of SQLite's integers.</summary>
    const double EndOfIntegers = 9.22337203685478e18;

    // Both are without signs, so that a negation keeps all digits too.
    readonly Dictionary<string, double> _standIns = [];
    readonly Dictionary<double, ExactNumber> _numbers = [];

    // Where the last search from a number has ended, so that many close numbers do not take quadratic time.
    readonly Dictionary<(double Start, int Side), double> _searched = [];

    bool _hasCollided;

    public ExactNumber? Find(double standIn) =>
        !_numbers.TryGetValue(Math.Abs(standIn), out var number) ? null : standIn < 0 ? number.Negated : number;

    /// <summary>Whether a number without a sign has a stand-in.</summary>
    public bool Has(ExactNumber number) => _standIns.ContainsKey(number.ToString());

    public double NumberFor(ExactNumber number)
    {
        if (number.Digits.Sign < 0) return -NumberFor(number.Negated);
        var text = number.ToString();
        if (_standIns.TryGetValue(text, out var free)) return free;
        var nearest = double.Parse(text, CultureInfo.InvariantCulture);
        if (text.Length <= ExactNumber.SafeDigits || SideOf(number) is not (not 0 and var side)) return nearest;

        free = _searched.GetValueOrDefault((nearest, side), nearest);
        while (double.IsFinite(free) && (Shortened(free) == free || _numbers.ContainsKey(free)))
        {
            _hasCollided |= _numbers.ContainsKey(free);
            free = side > 0 ? Math.BitIncrement(free) : Math.BitDecrement(free);
        }

        if (free != nearest) _searched[(nearest, side)] = free;
        _numbers[free] = number;
        return _standIns[text] = free;
    }

    /// <summary>
    /// Numbers that compete for a stand-in get theirs in the order of their arrival. This hands the stand-ins out again
    /// in the order of the values.
    /// </summary>
    /// <returns>Whether that was necessary. The stand-ins that SQLite has are then invalid.</returns>
    public bool Reorder()
    {
        if (!_hasCollided) return false;
        var numbers = _numbers.Values.Order(Comparer<ExactNumber>.Create((one, other) => one.CompareTo(other)));
        foreach (var (standIn, number) in _numbers.Keys.Order().Zip(numbers).ToList())
            (_numbers[standIn], _standIns[number.ToString()]) = (number, standIn);
        _hasCollided = false;
        return true;
    }

    static double Shortened(double number) =>
        double.Parse(number.ToString("E14", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);

    /// <summary>1 or -1 if the number is above or below the nearest short decimal; 0 if it needs no stand-in.</summary>
    static int SideOf(ExactNumber number) => Shortened(number.ToDouble()) switch
    {
        // A search downwards would reach numbers that a column of integers turns into integers.
        EndOfIntegers => 1,
        var near => double.IsFinite(near) ? number.CompareTo(ExactNumber.Of(near)) : 0,
    };
}
