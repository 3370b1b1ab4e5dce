using System.Reflection;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Writes the <see cref="SchemaSection"/> of a table. The order of declarations does not change it.</summary>
internal sealed class SectionWriter(IPayloadCodec codec)
{
    readonly TypeContracts _contracts = codec.Contracts;
    readonly SortedDictionary<string, List<string>> _types = new(StringComparer.Ordinal);

    public static string TitleOf(IndexDefinition index) => index.Kind switch
    {
        RaftIndexKind.Expiry => $"expiry, revision {index.Revision}",
        RaftIndexKind.Unique => $"unique index \"{index.Name}\", revision {index.Revision}",
        _ => $"index \"{index.Name}\", revision {index.Revision}",
    };

    public SchemaSection Write(StoredTable table)
    {
        var type = table.ValueType!;
        List<string> lines =
        [
            .. table.Keys!.Description.Select(text => SchemaSection.Key + text),
            .. NullableParts(table.KeyType),
            SchemaSection.Row + TypeText.Of(type),
            .. (table.Indexes?.All ?? []).Select(index => $"{TitleOf(index)}: {index.Source}".TrimEnd())
                .Order(StringComparer.Ordinal),
        ];
        _types.Clear();
        if (codec.IsBound(type)) lines.Add(SchemaSection.OwnSerializer);
        else Add(type);
        return new SchemaSection(string.Join('\n', lines.Concat(_types.Values.SelectMany(block => block))));
    }

    // Also if there are none, or the section would equal the one that release 0.6 has recorded for a nullable part.
    static IEnumerable<string> NullableParts(KeyType? keys)
    {
        if (keys is not { Parts.Count: > 1 }) yield break;
        var positions = keys.NullableParts.Index().Where(part => part.Item)
            .Select(part => (part.Index + 1).ToString(CultureInfo.InvariantCulture));
        yield return SchemaSection.NullableParts + string.Join(", ", positions.DefaultIfEmpty("none"));
    }

    void Add(Type type)
    {
        var converter = _contracts.Converters.Find(type);
        if (converter is null && PlainTypes.IsPlain(type))
        {
            foreach (var part in PayloadTypeClosure.PartsOf(type)) Add(part);
            return;
        }

        List<string> block = [(type.IsEnum ? StoredType.Enum : StoredType.Class) + StoredType.TextOf(NamesOf(type))];
        if (!_types.TryAdd(TypeText.Of(type), block)) return;
        var lines = type.IsEnum ? EnumMembers(type)
            : converter is null ? Subtypes(type).Concat(Members(type))
            : [StoredType.Converted + TypeText.Of(converter.Stored)];
        block.AddRange(lines.Order(StringComparer.Ordinal).Select(line => SchemaSection.Indent + line));
        if (converter is not null) Add(converter.Stored);
        if (type.IsDefined(typeof(FlagsAttribute), inherit: false)) block.Add(FlagsLine.Of(type));
    }

    IEnumerable<string> NamesOf(Type type) => TypeText.NamesOf(type, _contracts.Changes);

    IEnumerable<string> EnumMembers(Type type) =>
        from field in type.GetFields(BindingFlags.Public | BindingFlags.Static)
        let former = _contracts.Changes.FormerNames(field, field.Name).Select(one => one.Name)
        select StoredType.TextOf(former.Prepend(field.Name).Distinct());

    IEnumerable<string> Subtypes(Type type)
    {
        foreach (var subtype in codec.TypesAssignableTo(type).Where(other => other != type && !other.IsAbstract))
        {
            Add(subtype);
            yield return StoredType.Case + TypeText.Of(subtype);
        }
    }

    IEnumerable<string> Members(Type type)
    {
        if (type.IsAbstract)
        {
            yield return StoredType.Abstract;
            yield break;
        }

        var contract = _contracts.Of(type);
        foreach (var removed in contract.Removed) yield return StoredType.Removed + removed;
        foreach (var (index, member) in contract.Members.Index())
        {
            Add(member.Type);
            var value = contract.CanLack(index) ? new MemberDefaults(codec).Describe(contract, index) : null;
            yield return StoredType.TextOf(member.FormerNames.Prepend(member.Name), member.Type)
                + (value is null ? StoredType.Required : StoredType.Default + value);
        }
    }
}
