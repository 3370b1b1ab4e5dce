using System.Reflection;
using System.Runtime.Serialization;
using AkkaRaft.Serialization.Contracts;

namespace AkkaRaft.Serialization.Legacy;

/// <summary>An object with fields; members get the values of their present or former names.</summary>
internal sealed class HyperionObject : HyperionTarget
{
    readonly TypeContract _contract;
    readonly bool _isUsers;
    readonly HyperionField[] _fields;
    readonly bool[] _given;

    public HyperionObject(HyperionManifest manifest, TypeContract contract, bool isUsers)
    {
        _contract = contract;
        _isUsers = isUsers;
        _fields = HyperionField.Of(manifest.Fields, contract);
        _given = new bool[contract.Members.Count];
        foreach (var field in _fields)
        {
            if (field.Member is { } member) _given[member] = true;
        }
    }

    public override object Read(ref HyperionReader reader, HyperionManifest manifest)
    {
        if (_isUsers) reader.Enter();
        var outer = reader.Place;
        var values = new object?[_given.Length];
        List<(FieldInfo, object?)>? unlisted = null;
        foreach (var field in _fields)
        {
            if (field.Member is { } place)
            {
                var member = _contract.Members[place];
                reader.Place = member.Field;
                var value = reader.Read(member.Type, field.FormerEnum);
                if (field.IsAgain && !Equals(value, values[place])) throw Ambiguous(member);
                values[place] = value;
            }
            else if (field.Unlisted is { } info)
            {
                reader.Place = info;
                (unlisted ??= []).Add((info, reader.Read(info.FieldType)));
            }
            else
            {
                reader.Skip();
            }
        }

        reader.Place = outer;
        if (_isUsers) reader.Leave();
        var made = _contract.Make(values, _given);
        foreach (var (info, value) in unlisted ?? []) info.SetValue(made, value);
        return made;
    }

    SerializationException Ambiguous(ContractMember member) => new(
        $"the data of \"{_contract.Type}\" has the field \"{member.Field.Name}\" of two classes that derive from "
        + "each other, and only one has it now. Give both the fields that they had");
}
