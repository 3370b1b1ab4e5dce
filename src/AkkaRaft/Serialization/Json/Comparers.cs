using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Encodes as one character the comparers that every node has: the default ones, and .NET's string comparers.
/// </summary>
internal static class Comparers
{
    public const char Default = 'd';

    // 'o' is ordinal equality, which equals the default. 's' is ordinal order, which does not.
    const char Ordinal = 'o';
    const char OrdinalOrder = 's';

    static readonly (char Code, StringComparer Comparer)[] OfText =
    [
        (Ordinal, StringComparer.Ordinal), (OrdinalOrder, StringComparer.Ordinal),
        ('i', StringComparer.OrdinalIgnoreCase),
        ('v', StringComparer.InvariantCulture), ('w', StringComparer.InvariantCultureIgnoreCase),
    ];

    public static char Code<T>(IEqualityComparer<T> comparer) =>
        comparer.Equals(EqualityComparer<T>.Default) ? Default : Named<T>(comparer);

    public static char Code<T>(IComparer<T> comparer) => comparer.Equals(Comparer<T>.Default) ? Default
        : Named<T>(comparer) is var code && code == Ordinal ? OrdinalOrder : code;

    /// <summary>Whether any collection in the JSON needs a comparer other than the default.</summary>
    public static bool AreNeeded(ReadOnlySpan<byte> json)
    {
        while (json.IndexOf("{\"="u8) is var start and >= 0)
        {
            json = json[(start + 3)..];
            if (json[..json.IndexOf((byte)'"')].ContainsAnyExcept((byte)Default, (byte)Ordinal)) return true;
        }

        return false;
    }

    static char Named<T>(object comparer)
    {
        foreach (var (code, known) in OfText)
        {
            if (typeof(T) == typeof(string) && known.Equals(comparer)) return code;
        }

        throw new SerializationException(
            $"a collection in it compares its \"{typeof(T)}\" with {comparer.GetType()}, which the other nodes "
            + "cannot be given. Use the default comparer or, for text, StringComparer.Ordinal, OrdinalIgnoreCase, "
            + "InvariantCulture or InvariantCultureIgnoreCase; or hold the data in a plain collection, and build the "
            + "other one from it");
    }

    public static IEqualityComparer<T> Equality<T>(char code) =>
        Named<IEqualityComparer<T>>(code) ?? EqualityComparer<T>.Default;

    public static IComparer<T> Order<T>(char code) => Named<IComparer<T>>(code) ?? Comparer<T>.Default;

    static T? Named<T>(char code) where T : class
    {
        if (code == Default) return null;
        foreach (var (known, comparer) in OfText)
        {
            if (known == code && comparer is T fitting) return fitting;
        }

        throw new SerializationException(
            $"a collection in it has a comparer \"{code}\", which this version of AkkaRaft does not know");
    }
}
