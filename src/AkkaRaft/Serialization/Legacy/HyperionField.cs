using System.Reflection;
using System.Runtime.Serialization;
using AkkaRaft.Serialization.Contracts;

namespace AkkaRaft.Serialization.Legacy;

/// <summary>The target of a stored field; without a member or unlisted field its value is ignored.</summary>
/// <param name="Member">Its place in the contract.</param>
/// <param name="FormerEnum">From an attribute. For other types the data is enough.</param>
/// <param name="Unlisted">Hyperion writes it, but no contract lists it ([NonSerialized]).</param>
/// <param name="IsAgain">The member has a value, which must be the same: otherwise two fields had this name.</param>
internal readonly record struct HyperionField(
    int? Member = null, Type? FormerEnum = null, FieldInfo? Unlisted = null, bool IsAgain = false)
{
    /// <exception cref="SerializationException">The names are ambiguous.</exception>
    public static HyperionField[] Of(string[] stored, TypeContract contract)
    {
        var places = new HyperionField[stored.Length];
        var names = new List<(string Name, int Index)>();
        var again = new List<(int Index, int First)>();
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
                    if (members[i] is not { } member) places[indices[i]] = new(Unlisted: fields[i]);
                    else if (members.IndexOf(member) == i) names.Add((member.Name, indices[i]));
                }
            }
            else
            {
                // The class hierarchy has changed. If several members have this name now, the contract must decide.
                var only = members.Distinct().Count() == 1 ? members[0] : null;
                names.Add((only?.Name ?? ContractMember.NameOf(same.Key), indices[0]));
                again.AddRange(indices.Skip(1).Select(index => (index, indices[0])));
            }
        }

        var matched = contract.Match([.. names.Select(field => field.Name)]);
        for (var i = 0; i < matched.Length; i++)
        {
            if (matched[i] < 0) continue;
            var member = contract.Members[matched[i]];
            var former = member.StoredType(names[i].Name);
            var type = Nullable.GetUnderlyingType(former) ?? former;
            places[names[i].Index] = new(matched[i], FormerEnum: type.IsEnum && former != member.Type ? type : null);
        }

        foreach (var (index, first) in again) places[index] = places[first] with { IsAgain = true };
        return places;
    }

    // Hyperion lists the inherited fields, except private ones, with a class and again with its base class.
    static IEnumerable<FieldInfo> Listed(Type type)
    {
        const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        for (var declaring = type; declaring is not null; declaring = declaring.BaseType)
        {
            foreach (var field in declaring.GetFields(All))
            {
                if (!field.IsDefined(typeof(Hyperion.IgnoreAttribute))) yield return field;
            }
        }
    }

    static bool IsSame(FieldInfo field, FieldInfo other) =>
        field.Name == other.Name && field.DeclaringType == other.DeclaringType;
}
