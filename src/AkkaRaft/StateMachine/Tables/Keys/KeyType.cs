using System.Buffers;
using System.Reflection;
using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Maps a .NET type to the parts of a key. A tuple or record is its members' parts, in their order. A converted type
/// has the parts, order and shape of the type that it is stored as.
/// </summary>
internal sealed class KeyType
{
    /// <summary>A key's size limit: keys are compared often, and reports and continuations quote them.</summary>
    public const int MaxBytes = 4096;

    const int MaxDepth = 8;

    static readonly Type[] Values =
    [
        typeof(string), typeof(byte[]), typeof(bool), typeof(char), typeof(sbyte), typeof(byte), typeof(short),
        typeof(ushort), typeof(int), typeof(uint), typeof(long), typeof(ulong), typeof(double), typeof(decimal),
        typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan),
    ];

    [ThreadStatic]
    static ArrayBufferWriter<byte>? _buffer;

    readonly Type _type;
    readonly int _depth;
    readonly bool _isOptional;

    // The members of a tuple or record; null for a single or converted value.
    (FieldInfo Field, KeyType Type)[]? _members;
    (KeyConverter By, KeyType To)? _converted;
    PayloadConverters? _converters;
    ImmutableDictionary<Type, KeyType> _prefixes = [];
    string? _shape;
    bool? _hasTimes;

    /// <summary>A type that needs a converter can be used only after <see cref="Bind"/>.</summary>
    /// <exception cref="ArgumentException">The type contains itself, or is an optional tuple or record.</exception>
    public KeyType(Type type, int depth = 0)
    {
        (_type, _depth) = (Nullable.GetUnderlyingType(type) ?? type, depth);
        _isOptional = _type != type;
        if (_type.IsEnum || Values.Contains(_type))
        {
            (Parts, IsUsable) = ([_type], true);
            return;
        }

        if (depth == MaxDepth) throw Refusal();
        if (!typeof(ITuple).IsAssignableFrom(_type) && !IsRecord) return;
        _members = [.. FieldsOf(_type).Select(field => (field, new KeyType(field.FieldType, depth + 1)))];
        if (_members.All(member => member.Type.IsUsable)) UseMembers();
    }

    public Type Type => _type;

    /// <summary>Describes the parts; stored with a table. Types of one shape read each other's keys.</summary>
    public string Shape => _shape ??= Shapes(TypeChanges.InSourceOnly).First();

    /// <summary>A record in the key that has a handwritten <c>Equals</c>, which a table ignores; or null.</summary>
    public Type? OwnEquality { get; private set; }

    /// <summary>The types of the single values, in order.</summary>
    public IReadOnlyList<Type> Parts { get; private set; } = [];

    /// <summary>For each of the <see cref="Parts"/>, whether it is a nullable value. The shape does not tell.</summary>
    public IEnumerable<bool> NullableParts =>
        (_converted?.To.NullableParts ?? _members?.SelectMany(member => member.Type.NullableParts) ?? [false])
        .Select(isNullable => isNullable || _isOptional);

    public bool UsesConverter { get; private set; }

    public bool HasTimes => _hasTimes ??= Parts.Contains(typeof(DateTime));

    bool IsUsable { get; set; }

    /// <summary>For each part, its enum or typed id; null for a plain value.</summary>
    IReadOnlyList<Type?> Named => field ??=
        Parts.Count == 1 && !Values.Contains(_type) && !typeof(ITuple).IsAssignableFrom(_type) ? [_type]
        : _members?.SelectMany(member => member.Type.Named).ToArray() ?? new Type?[Parts.Count];

    // Not cached before the converters are known, because they decide how the members are stored.
    KeyCodec Codec => field ?? (IsUsable ? field = NewCodec() : throw NotBound());

    bool IsRecord => _type.GetMethod("PrintMembers", BindingFlags.Instance | BindingFlags.NonPublic) is not null
        && !_type.IsAbstract && (_type.IsValueType || _type.BaseType == typeof(object));

    /// <summary>The members of a tuple or record, in the order of their parts.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type type) => type
        .GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        .OrderBy(field => field.MetadataToken);

    /// <summary>Completes the type with the application's converters, which are known when a machine starts.</summary>
    /// <remarks>A type that can be a key by itself never uses its converter, because that would change the keys of
    /// existing tables.</remarks>
    /// <exception cref="ArgumentException">The type has no order that all nodes share.</exception>
    public KeyType Bind(PayloadConverters converters)
    {
        (_converters, _shape, _hasTimes) = (converters, null, null);
        if (IsUsable) return this;
        UsesConverter = true;
        if (converters.IsRegistered(_type) && converters.Find(_type) is { } converter)
        {
            var stored = new KeyType(converter.Stored, _depth + 1).Bind(converters);
            (_members, _converted) = (null, (KeyConverter.Of(converter), stored));
            (Parts, OwnEquality, IsUsable) = (stored.Parts, stored.OwnEquality, true);
            return this;
        }

        foreach (var (_, member) in _members ?? throw Refusal()) member.Bind(converters);
        UseMembers();
        return this;
    }

    /// <summary>The type of a prefix of these keys, with the same converters.</summary>
    public KeyType OfPrefix(Type prefix) => !IsUsable ? throw NotBound() : ImmutableInterlocked.GetOrAdd(ref _prefixes,
        prefix, static (type, known) => new KeyType(type).Bind(known), _converters ?? PayloadConverters.BuiltIn);

    /// <summary>Encodes a key. The bytes are valid until this thread encodes another key.</summary>
    public ReadOnlySpan<byte> Encode<T>(T key) => EncodeAny(key) is { Length: <= MaxBytes } bytes ? bytes
        : throw new ArgumentException($"The key has {_buffer!.WrittenCount} bytes; a table's keys have at most "
            + $"{MaxBytes}. Use a shorter key, and put the rest into the value.");

    /// <summary>
    /// Like <see cref="Encode{T}"/>, for a lookup. A key that is too long is cut, because the storage relies on the
    /// limit. It stays too long even without its last byte, so it equals no stored key, and keeps its place among them.
    /// </summary>
    public ReadOnlySpan<byte> EncodeAny<T>(T key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var codec = Codec;
        var bytes = _buffer is { Capacity: <= 8 * MaxBytes } kept ? kept : _buffer = new ArrayBufferWriter<byte>();
        bytes.ResetWrittenCount();
        if (codec is KeyCodec<T> typed) typed.Write(bytes, key);
        else codec.WriteObject(bytes, key);
        return bytes.WrittenSpan[..Math.Min(bytes.WrittenCount, MaxBytes + 2)];
    }

    public object Decode(ReadOnlySpan<byte> key) => Codec.ReadObject(ref key)!;

    public T Decode<T>(ReadOnlySpan<byte> key) => Codec is KeyCodec<T> typed ? typed.Read(ref key) : (T)Decode(key);

    /// <summary>The parts of a key that are a <see cref="DateTime"/>, before they are converted to UTC.</summary>
    public IEnumerable<DateTime> TimesIn(object? key) => key is null ? []
        : key is DateTime time ? [time]
        : _converted is var (converter, stored) ? stored.TimesIn(converter.ToStored(key))
        : _members?.SelectMany(member => member.Type.TimesIn(member.Field.GetValue(key))) ?? [];

    /// <summary>Whether a key is what an id holds until it is assigned: 0, or an empty Guid.</summary>
    public bool IsUnsetId(ReadOnlySpan<byte> key) => KeyEncoding.IsZero(key) && !Parts[0].IsEnum;

    /// <summary>Whether keys of this type begin with the parts of the other. All integers are encoded alike.</summary>
    /// <remarks>An enum or a typed id in the prefix fits only a part of the same type.</remarks>
    public bool StartsWith(KeyType prefix) => prefix.Parts.Count <= Parts.Count
        && prefix.Parts.Select(Kind).SequenceEqual(Parts.Take(prefix.Parts.Count).Select(Kind))
        && prefix.Named.Index().All(part => part.Item is null || part.Item == Named[part.Index]);

    /// <summary>For errors: the parts, with the names of their enums and typed ids.</summary>
    public string Describe() =>
        string.Join(", ", Named.Zip(Parts, (named, part) => (named ?? part).Name)) is var names && Parts.Count > 1
            ? $"({names})"
            : names;

    /// <summary>The current <see cref="Shape"/>, and then those with former names of members.</summary>
    public IEnumerable<string> Shapes(TypeChanges changes) => _members is null
        ? _converted?.To.Shapes(changes) ?? [(_type.IsEnum ? _type.GetEnumUnderlyingType() : _type).Name]
        : _members.Aggregate<(FieldInfo Field, KeyType Type), IEnumerable<string>>([""], (starts, member) =>
            from start in starts
            from shape in member.Type.Shapes(changes)
            from label in LabelsOf(member.Field, changes)
            select $"{start}{(start.Length == 0 ? "" : ", ")}{shape}{label}").Select(members => $"({members})");

    void UseMembers()
    {
        // Null takes the place of one part, so a typed id can be optional.
        if (_isOptional && _members is not [{ Type.Parts.Count: 1 }]) throw Refusal();
        (Parts, IsUsable) = ([.. _members!.SelectMany(member => member.Type.Parts)], true);
        OwnEquality = IsRecord && HasOwnEquals(_type) ? _type
            : _members!.Select(member => member.Type.OwnEquality).FirstOrDefault(own => own is not null);
    }

    ArgumentException Refusal() => new($"{_type}{(_isOptional ? "?" : "")} cannot be a key of a table, or a part of "
        + "one. Use a string, an integer, an enum, bool, double, decimal, Guid, a date or time, byte[], or a tuple or "
        + "record of these. Such a record cannot derive from another one, contain itself, or be optional unless it has "
        + "only one member. For any other type, register an IPayloadConverter to one of these before the node starts "
        + "(docs/serializers.md).");

    InvalidOperationException NotBound() => new($"A key of {_type} needs a converter, and was used before its state "
        + "machine started. Use the table in a handler, not in the constructor.");

    // A shape includes a record's member names. Otherwise swapping two members of the same type would go unnoticed.
    IEnumerable<string> LabelsOf(FieldInfo field, TypeChanges changes)
    {
        if (typeof(ITuple).IsAssignableFrom(_type)) return [""];
        var name = field.Name.Split('>')[0].TrimStart('<');
        return changes.FormerNames(field, name).Select(former => $" {former.Name}").Prepend($" {name}");
    }

    // A record's operator is always generated, so it shows whether the compiler has marked generated members at all.
    static bool HasOwnEquals(Type record) =>
        record.GetMethod("op_Equality", [record, record])?.IsDefined(typeof(CompilerGeneratedAttribute)) == true
        && !record.GetMethod(nameof(Equals), [record])!.IsDefined(typeof(CompilerGeneratedAttribute));

    static Type Kind(Type part) =>
        Type.GetTypeCode(part) is >= TypeCode.SByte and <= TypeCode.UInt64 ? typeof(long) : part;

    KeyCodec NewCodec()
    {
        if (_isOptional) return New(typeof(KeyCodec<>), [typeof(Nullable<>).MakeGenericType(_type)], this);
        if (_members is not null && RuntimeFeature.IsDynamicCodeCompiled)
            return New(typeof(MembersKeyCodec<>), [_type], this, Array.ConvertAll(_members, one => one.Type.Codec));
        return Kind(_type) == typeof(long)
            ? New(typeof(IntegerKeyCodec<,>), [_type, _type.IsEnum ? _type.GetEnumUnderlyingType() : _type], this)
            : New(typeof(KeyCodec<>), [_type], this);

        static KeyCodec New(Type definition, Type[] arguments, params object[] parameters) =>
            (KeyCodec)Activator.CreateInstance(definition.MakeGenericType(arguments), parameters)!;
    }

    /// <summary>The general path, by reflection, for what a <see cref="KeyCodec"/> does not handle itself.</summary>
    public void Write(ArrayBufferWriter<byte> bytes, object? value)
    {
        if (_converted is var (converter, stored))
        {
            if (value is null) KeyEncoding.Write(bytes, null);
            else WriteConverted(bytes, stored, converter.ToStored(value));
            return;
        }

        if (_members is null || (_isOptional && value is null))
        {
            KeyEncoding.Write(bytes, value);
            return;
        }

        if (value?.GetType() != _type)
            throw new ArgumentException($"A key has {value?.GetType().ToString() ?? "null"} where exactly a {_type} "
                + "must be. Only single values in a key may be null.");
        foreach (var (field, type) in _members) type.Write(bytes, field.GetValue(value));
    }

    void WriteConverted(ArrayBufferWriter<byte> bytes, KeyType stored, object? value)
    {
        var start = bytes.WrittenCount;
        stored.Write(bytes, value);
        if (KeyEncoding.StartsWithNull(bytes.WrittenSpan[start..]))
            throw new ArgumentException($"The converter of {_type} returned null, or a value whose first member is "
                + "null. In a key that stands for a missing value. Return another value, such as an empty string.");
    }

    /// <inheritdoc cref="Write" />
    public object? Read(ref ReadOnlySpan<byte> key)
    {
        if (_converted is var (converter, stored))
        {
            return KeyEncoding.StartsWithNull(key)
                ? KeyEncoding.Read(ref key)
                : converter.FromStored(stored.Read(ref key)!);
        }

        if (_members is null || (_isOptional && KeyEncoding.StartsWithNull(key)))
        {
            return KeyEncoding.Read(ref key) switch
            {
                DateTime time when _type == typeof(DateTimeOffset) => new DateTimeOffset(time),
                { } number when _type.IsEnum => Enum.ToObject(_type, number),
                long number => Convert.ChangeType(number, _type, CultureInfo.InvariantCulture),
                var other => other,
            };
        }

        var value = RuntimeHelpers.GetUninitializedObject(_type);
        foreach (var (field, type) in _members) field.SetValue(value, type.Read(ref key));
        return value;
    }
}
