using System.Buffers;

namespace AkkaRaft;

/// <summary>The id of a Raft node, permanently unique in its cluster, whatever its address or process.</summary>
/// <param name="Value">1 to 64 characters of <c>A-Z a-z 0-9 - _ .</c>; <see cref="Parse"/> checks it.</param>
public readonly record struct NodeId(string Value) : IComparable<NodeId>
{
    /// <summary>Checks the text and makes an id of it.</summary>
    /// <exception cref="FormatException">The text is empty, too long, or has another character.</exception>
    public static NodeId Parse(string text) => new(Name.Checked(text, "node id"));

    /// <summary>Ordinal order, the same on every machine.</summary>
    public int CompareTo(NodeId other) => string.CompareOrdinal(Value, other.Value);

    /// <summary>The bare text.</summary>
    public override string ToString() => Value;
}

/// <summary>The name of one replicated state machine; the same nodes may run several groups.</summary>
/// <param name="Value">1 to 64 characters of <c>A-Z a-z 0-9 - _ .</c>; <see cref="Parse"/> checks it.</param>
public readonly record struct GroupId(string Value)
{
    /// <summary>Checks the text and makes an id of it.</summary>
    /// <exception cref="FormatException">The text is empty, too long, or has another character.</exception>
    public static GroupId Parse(string text) => new(Name.Checked(text, "group id"));

    /// <summary>The bare text.</summary>
    public override string ToString() => Value;
}

/// <summary>The name of a cluster. Each message and data folder has it, so that two clusters never mix.</summary>
/// <param name="Value">1 to 64 characters of <c>A-Z a-z 0-9 - _ .</c>; <see cref="Parse"/> checks it.</param>
public readonly record struct ClusterId(string Value)
{
    /// <summary>Checks the text and makes an id of it.</summary>
    /// <exception cref="FormatException">The text is empty, too long, or has another character.</exception>
    public static ClusterId Parse(string text) => new(Name.Checked(text, "cluster id"));

    /// <summary>The bare text.</summary>
    public override string ToString() => Value;
}

/// <summary>The random id of one node's stored data. A wiped disk gets a new one.</summary>
/// <param name="Value">32 lower-case hexadecimal digits.</param>
public readonly record struct StorageId(string Value)
{
    /// <summary>The bare text.</summary>
    public override string ToString() => Value;
}

file static class Name
{
    static readonly SearchValues<char> Allowed =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.");

    const int MaxLength = 64;

    public static string Checked(string text, string what)
    {
        if (string.IsNullOrEmpty(text) || text.Length > MaxLength || text.AsSpan().ContainsAnyExcept(Allowed))
            throw new FormatException(
                $"\"{text}\" is not a {what}. A {what} has 1 to {MaxLength} characters, each an ASCII letter "
                + $"or digit, '-', '_' or '.'.{Hidden(text)}");
        return text;
    }

    // Pasted text may have invisible characters.
    static string Hidden(string? text)
    {
        var foreign = (text ?? "").Where(c => c is < '!' or > '~').Distinct().Take(3).Select(c => $"U+{(int)c:X4}")
            .ToList();
        return foreign.Count == 0 ? "" : $" This one has {string.Join(", ", foreign)}.";
    }
}
