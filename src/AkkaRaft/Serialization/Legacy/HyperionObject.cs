using System.Reflection;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Reads an object that Hyperion, the old serializer, wrote by its fields. Stored values are assigned to members by
/// their current or former names.
/// </summary>
internal sealed class HyperionObject(HyperionField[] fields, TypeContract contract, bool isApplicationType)
    : HyperionTarget
{
    readonly bool[] _given =
        [.. Enumerable.Range(0, contract.Members.Count).Select(index => fields.Any(field => field.Member == index))];

    public override object Read(ref HyperionReader reader, HyperionManifest manifest)
    {
        if (isApplicationType) reader.Enter();
        var outer = reader.CurrentField;
        var values = new object?[_given.Length];
        List<(FieldInfo, object?)>? unlisted = null;
        foreach (var field in fields)
        {
            if (field.Member is { } index)
            {
                var member = contract.Members[index];
                reader.CurrentField = member.Field;
                var value = reader.Read(member.Type, field.FormerEnum);
                if (field.IsRepeated && !Equals(value, values[index])) throw Ambiguous(member);
                values[index] = value;
            }
            else if (field.Unlisted is { } info)
            {
                reader.CurrentField = info;
                (unlisted ??= []).Add((info, reader.Read(info.FieldType)));
            }
            else
            {
                reader.Skip();
            }
        }

        reader.CurrentField = outer;
        if (isApplicationType) reader.Leave();
        var made = contract.Make(values, _given);
        foreach (var (info, value) in unlisted ?? []) info.SetValue(made, value);
        return made;
    }

    SerializationException Ambiguous(ContractMember member) => new(
        $"the data of \"{contract.Type}\" has the field \"{member.Field.Name}\" of two classes that derive from "
        + "each other, and only one has it now. Give both the fields that they had");
}
