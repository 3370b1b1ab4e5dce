namespace AkkaRaft.Serialization;

/// <summary>Maps the members that another version of a type wrote to those of the current version.</summary>
internal sealed class OtherVersion
{
    readonly bool[] _isNew;

    public OtherVersion(TypeContract contract, string names)
    {
        var stored = StoredMember.Parse(names);
        var storedNames = stored.Select(member => member.Name).ToHashSet();
        Members = [.. stored.Select(member => member with { Name = LocalName(contract, member, storedNames) })];
        StoredNames = names.Split(StoredMember.Separator);
        Indexes = contract.Match([.. Members.Select(member => member.Name)]);
        _isNew = [.. Members.Select(member => !contract.Knows(member.Name))];
        Lacking = [.. contract.Members.Where((_, index) => !Indexes.Contains(index))
            .Select(member => new LackingMember(contract.Type, member.Name))];
    }

    public StoredMember[] Members { get; }

    /// <summary>Each member's name as it was stored, with its former names and its default.</summary>
    public string[] StoredNames { get; }

    /// <summary>For each stored member, its index in the current type, or -1 if the type lacks it.</summary>
    public int[] Indexes { get; }

    /// <summary>The members of the current type that get their defaults.</summary>
    public LackingMember[] Lacking { get; }

    /// <summary>Whether the current type neither has this member, nor declares it as removed.</summary>
    public bool IsNew(int member) => _isNew[member];

    // A newer version may have renamed a member; its former name may be known here.
    static string LocalName(TypeContract contract, StoredMember member, HashSet<string> storedNames) =>
        contract.Knows(member.Name) ? member.Name
            : member.FormerNames.FirstOrDefault(name => contract.Knows(name) && !storedNames.Contains(name))
                ?? member.Name;
}
