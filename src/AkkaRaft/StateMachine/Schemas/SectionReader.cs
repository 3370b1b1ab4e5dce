using System.Numerics;
using System.Runtime.Serialization;
using System.Text;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft.StateMachine;

/// <summary>Decides whether this build can read every row that the build of a section could have written.</summary>
/// <remarks>
/// It must not disagree with the reader of rows. So it matches members with the reader's own classes, and gives the
/// reader each enum member and the extreme values of each scalar. Only the walk over containers is its own. It runs no
/// converter, because one may refuse an invented value.
/// </remarks>
internal sealed class SectionReader(SchemaSection section, IPayloadCodec codec)
{
    readonly TypeContracts _contracts = codec.Contracts;
    readonly Dictionary<string, StoredType> _types = section.ReadTypes();

    // An application's type is judged once, because it may contain itself. Other types are judged in each place.
    readonly HashSet<(string Stored, Type Type, string Place)> _seen = [];

    /// <returns>Each reason as a clause with its remedy; none if all rows are readable.</returns>
    public IEnumerable<string> WhyNotRows(Type declared)
    {
        if (section.RowType is not { } stored) return [];
        var (name, type) = (stored.TrimEnd('?'), Nullable.GetUnderlyingType(declared) ?? declared);
        if (section.HasOwnSerializer != codec.IsBound(type))
            return [$"its rows were written {(section.HasOwnSerializer ? "with" : "without")} a serializer of their "
                + $"own, and {type} is bound otherwise now. Keep the binding, and use a new type for the other form"];
        if (section.HasOwnSerializer) return HasSameName(name, type) ? [] : [Missing(name)];

        // A row carries the name of its type, and is decoded as that type if this build has one (see RenamedRows).
        var named = _types.TryGetValue(name, out var old) ? Find(old, typeof(object)) : null;
        var isReadable = named is not null ? named.IsAssignableTo(type)
            : old is null ? HasSameName(name, type) || (ScalarNamed(name) is { } scalar && AreNumbers(scalar, type))
                || (!type.IsAbstract && NamesUnknownType(name))
            : old.IsAbstract || !codec.TypesAssignableTo(type).Any(other => other != type);
        return isReadable ? WhyNot(stored, named is null || named == type ? declared : named, "a row")
            : [old is not null && named is null ? Missing(name) : Changed(stored, declared, "a row")];
    }

    static bool AreNumbers(Type stored, Type type) => TypedResults.IsNumber(stored) && TypedResults.IsNumber(type);

    static string Changed(string stored, Type type, string place) =>
        $"{place} is stored as {stored}, and not every such value can be read as {TypeText.Of(type)}. Keep the old "
        + "type, or add a member or table of another name, and fill it in a Migration";

    static string Missing(string type) => $"rows may contain a {type}, which this build lacks in that place. If it was "
        + $"renamed, write [Formerly(\"{type}\")] before the new type";

    static Type? ScalarNamed(string name) => PlainTypes.Values.FirstOrDefault(type => type.Name == name);

    static IEnumerable<object> ExtremesOf(Type scalar) =>
        scalar == typeof(string) ? ["any text"]
        : scalar == typeof(Version) ? [new Version(1, 2, 3)]
        : scalar == typeof(BigInteger) ? [BigInteger.Pow(7, 500)]
        : scalar == typeof(decimal) ? [decimal.MaxValue, decimal.One / 3]
        : ((string[])["MinValue", "MaxValue", "Epsilon"])
            .Select(name => scalar.GetField(name)?.GetValue(null) ?? scalar.GetProperty(name)?.GetValue(null))
            .OfType<object>().DefaultIfEmpty(Activator.CreateInstance(scalar)!);

    bool HasSameName(string stored, Type type)
    {
        var old = TypeText.Parse(stored);
        return TypeText.NamesOf(type, _contracts.Changes).Select(TypeText.Parse).Any(own => own.Head == old.Head
                || (type.IsInterface && PlainTypes.IsPlain(type) && own.Layout == old.Layout))
            && old.Arguments.Zip(PayloadTypeClosure.PartsOf(type), HasSameName).All(isSame => isSame);
    }

    bool NamesUnknownType(string stored) => _types.TryGetValue(stored, out var old)
        ? old.StoredAs is null && Find(old, typeof(object)) is null
        : TypeText.Parse(stored).Arguments.Any(NamesUnknownType);

    Type? Find(StoredType old, Type declared) => codec.TypesAssignableTo(declared)
        .FirstOrDefault(type => old.Names.Any(name => HasSameName(name, type)));

    List<string> WhyNot(string stored, Type declared, string place)
    {
        if (!_seen.Add((stored, declared, _types.ContainsKey(stored) ? "" : place))) return [];
        var (text, type) = (TypeText.Parse(stored), Nullable.GetUnderlyingType(declared) ?? declared);
        if (text.IsOptional)
            return ContractMember.CanBeNull(declared) ? WhyNot(text.Arguments[0], type, place) : Mismatch();

        var old = _types.GetValueOrDefault(stored);
        var hasFields = old is { IsEnum: false, StoredAs: null };
        if (_contracts.Converters.Find(type) is { } converter && !(hasFields && converter.MayUseFields))
            return WhyNot(old?.StoredAs ?? stored, converter.Stored, place);
        if (hasFields) return PlainTypes.IsPlain(type) || type.IsEnum ? Mismatch() : WhyNotObjects(old!, type);
        if (old is { IsEnum: true })
            return [.. old.EnumMembers.Select(names => WhyNotValue($"\"{string.Join('|', names)}\"", type))
                .OfType<string>()];
        if (old is not null) return Mismatch();
        if (ScalarNamed(stored) is { } scalar)
            return scalar == type || ExtremesOf(scalar).All(value =>
                WhyNotValue(JsonOutput.TextOf(JsonForms.Of(_contracts).Exact(scalar), value), type) is null)
                ? [] : Mismatch();

        // A collection of bytes is written as one text.
        var own = TypeText.Parse(TypeText.Of(type));
        return PlainTypes.IsPlain(type) && own.Layout == text.Layout
            && (own.Arguments is [nameof(Byte)]) == (text.Arguments is [nameof(Byte)])
            ? [.. text.Arguments.Zip(PayloadTypeClosure.PartsOf(type),
                (item, part) => WhyNot(item, part, $"an element of {place}")).SelectMany(reasons => reasons)]
            : Mismatch();

        List<string> Mismatch() => [Changed(stored, declared, place)];
    }

    List<string> WhyNotObjects(StoredType old, Type type) =>
    [
        .. old.IsAbstract ? [] : type.IsAbstract ? [Missing(old.Name)] : WhyNotMembers(old, _contracts.Of(type)),
        .. old.Subtypes.SelectMany(name => _types.TryGetValue(name, out var subtype)
            && Find(subtype, type) is { } found ? WhyNot(name, found, $"a {name}") : [Missing(name)]),
    ];

    List<string> WhyNotMembers(StoredType old, TypeContract contract)
    {
        var members = old.Members.ToList();
        List<string> reasons = [];
        int[]? indexes = null;
        try
        {
            indexes = new OtherVersion(contract,
                string.Join(StoredMember.Separator, members.Select(member => string.Join('|', member.Names)))).Indexes;
        }
        catch (SerializationException refused)
        {
            reasons.Add(refused.Message);
        }

        foreach (var (index, member) in contract.Members.Index())
        {
            // After a refusal, the members that have kept their names can still be compared.
            var at = indexes is null ? members.FindIndex(one => one.Names.Contains(member.Name))
                : Array.IndexOf(indexes, index);
            if (at >= 0) reasons.AddRange(WhyNot(members[at].Type, member.Type, $"{contract.Type}.{member.Name}"));
            else if (indexes is not null && !contract.CanLack(index))
                reasons.Add(contract.MissingValue(member).Message);
        }

        return reasons;
    }

    string? WhyNotValue(string json, Type type)
    {
        try
        {
            codec.InspectStored(
                new Payload(JsonPayloadSerializer.Id, TypeNames.Of(type), Encoding.UTF8.GetBytes(json)));
            return null;
        }
        catch (PayloadUnreadableException refused)
        {
            return refused.GetBaseException().Message;
        }
    }
}
