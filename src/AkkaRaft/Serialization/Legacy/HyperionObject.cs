using System.Reflection;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Reads an object with fields. Stored values are assigned to members by their current or former names.
/// </summary>
internal sealed class HyperionObject : HyperionTarget
{
    readonly TypeContract _contract;
    readonly bool _isApplicationType;
    readonly HyperionField[] _fields;
    readonly bool[] _given;

    public HyperionObject(HyperionManifest manifest, TypeContract contract, bool isApplicationType)
    {
        _contract = contract;
        _isApplicationType = isApplicationType;
        _fields = HyperionField.Of(manifest.Fields, contract);
        _given = new bool[contract.Members.Count];
        foreach (var field in _fields)
        {
            if (field.Member is { } member) _given[member] = true;
        }
    }

    public override object Read(ref HyperionReader reader, HyperionManifest manifest)
    {
        if (_isApplicationType) reader.Enter();
        var outer = reader.CurrentField;
        var values = new object?[_given.Length];
        List<(FieldInfo, object?)>? unlisted = null;
        foreach (var field in _fields)
        {
            if (field.Member is { } index)
            {
                var member = _contract.Members[index];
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
        if (_isApplicationType) reader.Leave();
        var made = _contract.Make(values, _given);
        foreach (var (info, value) in unlisted ?? []) info.SetValue(made, value);
        return made;
    }

    SerializationException Ambiguous(ContractMember member) => new(
        $"the data of \"{_contract.Type}\" has the field \"{member.Field.Name}\" of two classes that derive from "
        + "each other, and only one has it now. Give both the fields that they had");
}
