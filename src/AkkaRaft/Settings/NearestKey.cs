namespace AkkaRaft.Settings;

/// <summary>Suggests the key that a mistyped one probably means.</summary>
internal static class NearestKey
{
    /// <summary>The end of the error for an unknown key.</summary>
    public const string Remedy = "If an earlier release had it, see RELEASE_NOTES.md. Correct the key, or delete it.";

    /// <summary>A sentence such as " Is data-dir meant?" for an error; empty if no key is similar.</summary>
    public static string Hint(string mistyped, IEnumerable<string> known)
    {
        var nearest = known.Select(key => (Key: key, Distance: Distance(mistyped, key)))
            .OrderBy(pair => pair.Distance).FirstOrDefault();
        return nearest.Key is not null && nearest.Distance <= Math.Clamp(mistyped.Length / 4, 1, 3)
            ? $" Is {nearest.Key} meant?"
            : "";
    }

    // Levenshtein distance.
    static int Distance(string from, string to)
    {
        var row = Enumerable.Range(0, to.Length + 1).ToArray();
        for (var i = 1; i <= from.Length; i++)
        {
            var before = row[0];
            row[0] = i;
            for (var j = 1; j <= to.Length; j++)
            {
                var changed = before + (from[i - 1] == to[j - 1] ? 0 : 1);
                (before, row[j]) = (row[j], Math.Min(Math.Min(row[j], row[j - 1]) + 1, changed));
            }
        }

        return row[^1];
    }
}
