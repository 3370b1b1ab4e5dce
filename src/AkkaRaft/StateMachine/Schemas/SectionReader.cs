using System.Numerics;
using System.Runtime.Serialization;
using System.Text;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft.StateMachine;

/// <summary>How a build reads the rows of a recorded section.</summary>
internal sealed class SectionFit
{
    /// <summary>Why a row may be unreadable, each as a clause with its remedy.</summary>
    public List<string> Unreadable { get; } = [];

    /// <summary>Why a row may be read as another value. No scan can find such a row.</summary>
    public List<string> Misread { get; } = [];

    /// <summary>The build's members in those rows, each with the section's default for it.</summary>
    public List<MemberMatch> Members { get; } = [];

    public bool Fits => Unreadable.Count + Misread.Count == 0;
}

/// <param name="Owner">The build's type.</param>
/// <param name="Member">A member of that type.</param>
/// <param name="IsNew">Whether the section lacks the member.</param>
/// <param name="OldDefault">Null if the section has none.</param>
internal sealed record MemberMatch(Type Owner, ContractMember Member, bool IsNew, string? OldDefault);

/// <summary>Decides whether this build reads each row that the build of a section could write, as it was.</summary>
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

    readonly SectionFit _fit = new();
    bool _hasUnknownMember;

    /// <summary>Call it once.</summary>
    public SectionFit FitOf(Type declared)
    {
        _fit.Unreadable.AddRange(WhyNotRows(declared));
        return _fit;
    }

    List<string> WhyNotRows(Type declared)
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
        if (!isReadable) return [old is not null && named is null ? Missing(name) : Changed(stored, declared, "a row")];
        var reasons = WhyNot(stored, named is null || named == type ? declared : named, "a row");
        // Under an unknown name, a member that this build lacks may belong to a subclass.
        return reasons.Count == 0 && _hasUnknownMember && NamesUnknownType(name) ? [Missing(name)] : reasons;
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
        : scalar == typeof(DateTimeOffset) ? [DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(1))]
        : ((string[])["MinValue", "MaxValue", "Epsilon", "NaN"])
            .Select(name => scalar.GetField(name)?.GetValue(null) ?? scalar.GetProperty(name)?.GetValue(null))
            .OfType<object>().DefaultIfEmpty(Activator.CreateInstance(scalar)!);

    static bool IsKeyed(TypeText text) => text.Head.EndsWith("Set", StringComparison.Ordinal)
        || text.Head.EndsWith("Dictionary", StringComparison.Ordinal);

    static bool IsSorted(TypeText text) => text.Head.Contains("Sorted", StringComparison.Ordinal);

    static bool IsBytes(TypeText text) => text.Arguments is [nameof(Byte)];

    // A value that an object has if nobody assigns it: null, or a default ImmutableArray, which is written as false.
    static bool TakesDefault(string? value, string stored, Type type) => value switch
    {
        "null" => ContractMember.CanBeNull(type),
        "false" when TypeText.Parse(stored).Head == nameof(ImmutableArray) =>
            (Nullable.GetUnderlyingType(type) ?? type).Definition() == typeof(ImmutableArray<>),
        _ => true,
    };

    static OtherVersion VersionOf(StoredType old, TypeContract contract) => new(contract,
        string.Join(StoredMember.Separator, old.Members.Select(member => string.Join('|', member.Names))));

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
        if (hasFields && (PlainTypes.IsPlain(type) || type.IsEnum)) return Mismatch();
        if (hasFields) return IsOtherClass(old!, type) ? Misread() : WhyNotObjects(old!, type);
        if (old is { IsEnum: true })
        {
            // A text would get the former names of a member too, and cannot take a value without a name.
            if (!type.IsEnum) return Misread();
            if (FlagsLine.In(section).Any(flags => flags.Type == stored)
                && !type.IsDefined(typeof(FlagsAttribute), inherit: false)) return Mismatch();
            return [.. old.EnumMembers.Select(names => WhyNotValue($"\"{string.Join('|', names)}\"", type))
                .OfType<string>()];
        }

        if (old is not null) return Mismatch();
        // A collection of bytes is written as one text.
        var own = TypeText.Parse(TypeText.Of(type));
        if ((stored == nameof(String) && IsBytes(own)) || (IsBytes(text) && own.Arguments.Count == 0)) return Misread();
        // An integer reads a number as 0 that is too large or too small for a decimal.
        if (stored is nameof(Double) or nameof(Single)
            && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64) return Misread();
        if (ScalarNamed(stored) is { } scalar)
            return scalar == type || ExtremesOf(scalar).All(value =>
                WhyNotValue(JsonOutput.TextOf(JsonForms.Of(_contracts).Exact(scalar), value), type) is null)
                ? [] : Mismatch();

        if (!PlainTypes.IsPlain(type) || own.Layout != text.Layout || IsBytes(own) != IsBytes(text)) return Mismatch();
        // An interface is stored with the name of its collection, which only a generic type can ignore, and only if it
        // has the declared elements.
        if (text.Head is ['I', >= 'A' and <= 'Z', ..] && own.Head != text.Head
            && (type.IsArray || _types.GetValueOrDefault(text.Arguments[0])?.Subtypes.Any() == true)) return Mismatch();
        var parts = PayloadTypeClosure.PartsOf(type);
        List<string> reasons = [.. text.Arguments.Zip(parts,
            (item, part) => WhyNot(item, part, $"an element of {place}")).SelectMany(found => found)];
        return reasons.Count > 0 || !IsKeyed(own) || StayDistinct(text, own, parts[0]) ? reasons
            : [$"{place} is stored as {stored}, and a {TypeText.Of(type)} refuses items that are equal or cannot be "
                + "sorted. Keep the old type, or add a Migration, which may be empty, to have the rows checked"];

        List<string> Mismatch() => [Changed(stored, declared, place)];

        List<string> Misread()
        {
            _fit.Misread.Add(Changed(stored, declared, place));
            return [];
        }
    }

    // An object of the declared class is stored without the name of its class, so it gets whichever is declared now.
    bool IsOtherClass(StoredType old, Type type) => !old.IsAbstract && !type.IsAbstract
        && !old.Names.Any(name => HasSameName(name, type))
        && (type.AndBaseTypes().Any(parent => HasSameName(old.Name, parent))
            || (Find(old, type) ?? type.Assembly.GetType(old.Name))?.IsSubclassOf(type) == true);

    // Whether a set or a dictionary takes all the keys that a stored collection may have.
    bool StayDistinct(TypeText stored, TypeText own, Type key)
    {
        // Texts are ordered by a culture, for which different ones may be equal.
        var hasOrder = (IsSorted(stored) && stored.Arguments[0] == own.Arguments[0]) || (key != typeof(string)
            && (Nullable.GetUnderlyingType(key) ?? key) is var plain
            && (plain.IsEnum || PlainTypes.Values.Contains(plain)));
        return IsKeyed(stored) && (hasOrder || !IsSorted(own)) && KeepsMembers(stored.Arguments[0], key, []);
    }

    // Two keys may become equal if they differed only in a member that is gone, or get the Equals of another type.
    bool KeepsMembers(string stored, Type declared, HashSet<string> seen)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        stored = stored.TrimEnd('?');
        if (!_types.TryGetValue(stored, out var old))
        {
            var text = TypeText.Parse(stored);
            return text.Arguments.Count == 0 || (text.Head == TypeText.Parse(TypeText.Of(type)).Head
                && text.Arguments.Zip(PayloadTypeClosure.PartsOf(type), (item, part) => KeepsMembers(item, part, seen))
                    .All(keeps => keeps));
        }

        if (old is not { IsEnum: false, StoredAs: null, IsAbstract: false } || !seen.Add(stored)
            || _contracts.Converters.Find(type) is not null) return true;
        if (PlainTypes.IsPlain(type) || !old.Names.Any(name => HasSameName(name, type))) return false;
        var contract = _contracts.Of(type);
        return old.Members.Zip(VersionOf(old, contract).Indexes,
            (member, at) => at >= 0 && KeepsMembers(member.Type, contract.Members[at].Type, seen)).All(keeps => keeps);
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
            var version = VersionOf(old, contract);
            indexes = version.Indexes;
            _hasUnknownMember |= indexes.Where((index, at) => index < 0 && version.IsNew(at)).Any();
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
            var value = at < 0 ? null : old.Defaults.GetValueOrDefault(members[at].Names[0]);
            var place = $"{contract.Type}.{member.Name}";
            _fit.Members.Add(new MemberMatch(contract.Type, member, IsNew: at < 0, value));
            if (at >= 0)
                reasons.AddRange(TakesDefault(value, members[at].Type, member.Type)
                    ? WhyNot(members[at].Type, member.Type, place)
                    : [Changed(members[at].Type, member.Type, place)]);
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
