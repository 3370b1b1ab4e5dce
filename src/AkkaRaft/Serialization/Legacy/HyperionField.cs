using System.Reflection;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Maps a field in data that Hyperion, the old serializer, wrote to a member of the current type. If there is neither a
/// member nor an unlisted field, it is ignored.
/// </summary>
/// <param name="Member">The member's index in the contract.</param>
/// <param name="FormerEnum">The former enum type that an attribute declares. Other types can be inferred from the
/// data.</param>
/// <param name="Unlisted">A [NonSerialized] field, which Hyperion writes although no contract lists it.</param>
/// <param name="IsRepeated">The member was already read, and this value must be equal. Otherwise two distinct fields
/// had this name.</param>
internal readonly record struct HyperionField(
    int? Member = null, Type? FormerEnum = null, FieldInfo? Unlisted = null, bool IsRepeated = false)
{
    /// <exception cref="SerializationException">The names are ambiguous.</exception>
    public static HyperionField[] Of(string[] stored, TypeContract contract)
    {
        var targets = new HyperionField[stored.Length];
        var names = new List<(string Name, int Index)>();
        var repeated = new List<(int Index, int First)>();
        var listed = Listed(contract.Type).ToLookup(field => field.Name);
        foreach (var same in stored.Index().GroupBy(field => field.Item, field => field.Index))
        {
            var indices = same.ToList();
            var fields = listed[same.Key].ToList();
            var members = fields.ConvertAll(field => contract.Members.FirstOrDefault(one => IsSame(one.Field, field)));
            if (fields.Count == indices.Count)
            {
                for (var i = 0; i < indices.Count; i++)
                {
                    if (members[i] is not { } member) targets[indices[i]] = new(Unlisted: fields[i]);
                    else if (members.IndexOf(member) == i) names.Add((member.Name, indices[i]));
                }
            }
            else
            {
                // The class hierarchy has changed. If several members have this name now, the contract must decide.
                var only = members.Distinct().Count() == 1 ? members[0] : null;
                names.Add((only?.Name ?? ContractMember.NameOf(same.Key), indices[0]));
                repeated.AddRange(indices.Skip(1).Select(index => (index, indices[0])));
            }
        }

        var matched = contract.Match([.. names.Select(field => field.Name)]);
        for (var i = 0; i < matched.Length; i++)
        {
            if (matched[i] < 0) continue;
            var member = contract.Members[matched[i]];
            var former = member.StoredType(names[i].Name);
            var type = Nullable.GetUnderlyingType(former) ?? former;
            targets[names[i].Index] = new(matched[i], FormerEnum: type.IsEnum && former != member.Type ? type : null);
        }

        foreach (var (index, first) in repeated) targets[index] = targets[first] with { IsRepeated = true };
        return targets;
    }

    // Hyperion lists a non-private inherited field twice: with the class, and again with its base class.
    static IEnumerable<FieldInfo> Listed(Type type) => type.AndBaseTypes()
        .SelectMany(owner => owner.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic))
        .Where(field => !field.IsDefined(typeof(Hyperion.IgnoreAttribute)));

    static bool IsSame(FieldInfo field, FieldInfo other) =>
        field.Name == other.Name && field.DeclaringType == other.DeclaringType;
}
