using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>
/// Creates and caches the <see cref="JsonForm"/> (JSON writer and reader) of each type. Type registries with the same
/// <c>TypeContracts</c> share one instance, and thus its compiled code.
/// </summary>
internal sealed class JsonForms(TypeContracts contracts)
{
    static readonly ConditionalWeakTable<TypeContracts, JsonForms> ByContracts = [];

    static readonly StringForm Text = new();

    static readonly FrozenDictionary<Type, JsonForm> Values = new Dictionary<Type, JsonForm>
    {
        [typeof(bool)] = new BooleanForm(), [typeof(char)] = new CharForm(Text), [typeof(string)] = Text,
        [typeof(sbyte)] = new IntegerForm<sbyte>(), [typeof(byte)] = new IntegerForm<byte>(),
        [typeof(short)] = new IntegerForm<short>(), [typeof(ushort)] = new IntegerForm<ushort>(),
        [typeof(int)] = new IntegerForm<int>(), [typeof(uint)] = new IntegerForm<uint>(),
        [typeof(long)] = new IntegerForm<long>(), [typeof(ulong)] = new IntegerForm<ulong>(),
        [typeof(Int128)] = new WideIntegerForm<Int128>(), [typeof(UInt128)] = new WideIntegerForm<UInt128>(),
        [typeof(BigInteger)] = new WideIntegerForm<BigInteger>(), [typeof(decimal)] = new DecimalForm(),
        [typeof(Half)] = new FloatForm<Half>(safeDigits: 3), [typeof(float)] = new FloatForm<float>(safeDigits: 6),
        [typeof(double)] = new FloatForm<double>(safeDigits: 15), [typeof(Guid)] = new GuidForm(),
        [typeof(DateTime)] = new DateTimeForm(), [typeof(DateTimeOffset)] = new DateTimeOffsetForm(),
        [typeof(DateOnly)] = TextForms.DateOnly, [typeof(TimeOnly)] = TextForms.TimeOnly,
        [typeof(TimeSpan)] = TextForms.TimeSpan, [typeof(Version)] = TextForms.Version,
    }.ToFrozenDictionary();

    readonly ConcurrentDictionary<Type, JsonForm> _exact = new();
    readonly ConcurrentDictionary<Type, JsonForm> _declared = new();

    public TypeContracts Contracts { get; } = contracts;

    public static JsonForms Of(TypeContracts contracts) =>
        ByContracts.GetValue(contracts, static contracts => new JsonForms(contracts));

    /// <summary>The form for objects of exactly this type.</summary>
    public JsonForm Exact(Type type) =>
        _exact.TryGetValue(type, out var form) ? form : _exact.GetOrAdd(type, NewExact(type));

    /// <summary>The form for a member or element declared as this type, which may hold null or a subtype.</summary>
    public JsonForm<T> Declared<T>() => (JsonForm<T>)Declared(typeof(T));

    JsonForm NewDeclared(Type type) =>
        type.IsValueType || type == typeof(string) ? Exact(type) : New(typeof(PolymorphicForm<>), [type], this);

    JsonForm NewExact(Type type)
    {
        if (Values.TryGetValue(type, out var value)) return value;
        if (type.IsEnum)
            return New(typeof(EnumForm<>), [type], Contracts.Changes, Values[type.GetEnumUnderlyingType()]);
        if (type.IsSZArray) return Call(nameof(CollectionForms.Array), [type.GetElementType()!], this)!;
        if (type.IsArray)
            return New(typeof(GridForm<,>), [type, type.GetElementType()!], Declared(type.GetElementType()!));
        if (Contracts.Converters.Find(type) is { } converter)
            return New(typeof(ConvertedForm<,>), [type, converter.Stored], converter, this);
        if (!PlainTypes.IsContainer(type)) return New(typeof(ObjectForm<>), [type], Contracts.Of(type), this);

        var arguments = type.GetGenericArguments();
        if (Nullable.GetUnderlyingType(type) is { } underlying)
            return New(typeof(NullableForm<>), [underlying], Exact(underlying));
        var definition = type.GetGenericTypeDefinition();
        return arguments.Length switch
        {
            1 => Call(nameof(CollectionForms.OfItems), arguments, definition, this),
            2 => Call(nameof(CollectionForms.OfEntries), arguments, definition, this),
            _ => null,
        } ?? New(typeof(TupleForm<>), [type], this);
    }

    JsonForm Declared(Type type) =>
        _declared.TryGetValue(type, out var form) ? form : _declared.GetOrAdd(type, NewDeclared(type));

    static JsonForm New(Type definition, Type[] arguments, params object[] parameters) =>
        (JsonForm)Activator.CreateInstance(definition.MakeGenericType(arguments),
            BindingFlags.Public | BindingFlags.Instance | BindingFlags.DoNotWrapExceptions, null, parameters, null)!;

    static JsonForm? Call(string method, Type[] arguments, params object[] parameters) =>
        (JsonForm?)typeof(CollectionForms)
        .GetMethod(method)!.MakeGenericMethod(arguments)
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, parameters, null);
}
