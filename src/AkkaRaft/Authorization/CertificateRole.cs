namespace AkkaRaft.Authorization;

/// <summary>What a message requires of a certificate. Each right includes those before it.</summary>
internal enum Right
{
    /// <summary>Any role, in any group.</summary>
    FindLeader,
    Read,
    Write,
    Operate,
    Node,
}

/// <summary>
/// What a certificate may do: <c>node</c>, <c>operator</c>, or <c>client:GROUP+GROUP</c> with an optional
/// <c>:read-only</c>. A client's group <c>*</c> stands for all.
/// </summary>
internal sealed class CertificateRole
{
    /// <summary>A certificate carries its role in a URI name: this prefix, then the role.</summary>
    public const string UriPrefix = "akkaraft:";

    public const string AllGroups = "*";

    public static readonly CertificateRole Node = new("node", Right.Node, [AllGroups]);
    public static readonly CertificateRole Operator = new("operator", Right.Operate, [AllGroups]);

    readonly string _text;
    readonly HashSet<string> _groups;

    CertificateRole(string text, Right right, IReadOnlyList<string> groups) =>
        (_text, Right, Groups, _groups) = (text, right, groups, [.. groups]);

    public Right Right { get; }

    public IReadOnlyList<string> Groups { get; }

    public bool IsNode => Right == Right.Node;

    /// <summary><c>node</c>, <c>operator</c> or <c>client</c>.</summary>
    public string Kind => Right > Right.Write ? _text : "client";

    /// <exception cref="FormatException">A group's name is invalid.</exception>
    public static CertificateRole Client(IEnumerable<string> groups, bool isReadOnly = false)
    {
        string[] names = [.. groups.Select(group => group == AllGroups ? group : GroupId.Parse(group).Value)
            .Distinct().Order(StringComparer.Ordinal)];
        return new($"client:{string.Join('+', names)}{(isReadOnly ? ":read-only" : "")}",
            isReadOnly ? Right.Read : Right.Write, names);
    }

    /// <exception cref="FormatException">The text is not a role.</exception>
    public static CertificateRole Parse(string text) => text.Split(':') switch
    {
        ["node"] => Node,
        ["operator"] => Operator,
        ["client", var groups] => Client(groups.Split('+')),
        ["client", var groups, "read-only"] => Client(groups.Split('+'), isReadOnly: true),
        _ => throw new FormatException($"\"{text}\" is not a role. Write node, operator, client:GROUP, "
            + "client:GROUP+GROUP or client:GROUP:read-only."),
    };

    /// <summary>The least role that has the right in the group, for error messages.</summary>
    public static string NeededFor(Right right, string? group) => right switch
    {
        Right.Node => $"{Node}",
        Right.Operate => $"{Operator}",
        _ => $"client:{group ?? AllGroups}{(right == Right.Write ? "" : ":read-only")}",
    };

    /// <summary>Whether the role has the right in the group; without a group, whether it has it in all.</summary>
    public bool Has(Right right, string? group) => right == Right.FindLeader
        || (right <= Right && (_groups.Contains(AllGroups) || (group is not null && _groups.Contains(group))));

    public override string ToString() => _text;
}
