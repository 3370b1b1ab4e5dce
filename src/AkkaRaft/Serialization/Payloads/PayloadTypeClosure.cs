using System.Collections;
using System.Reflection;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Util;

namespace AkkaRaft.Serialization;

/// <summary>Which types a <see cref="PayloadTypeClosure"/> includes. Each value includes those before it.</summary>
internal enum TypeReach
{
    /// <summary>The declared types of fields, without those that need a converter: what formats 1 to 4 hold.</summary>
    Fields,

    /// <summary>Types with a converter, and what they are stored as.</summary>
    Converters,

    /// <summary><see cref="Serialization.DerivedTypes"/> that are plain data.</summary>
    DerivedTypes,
}

/// <summary>Collects types and, transitively, the declared types of their fields.</summary>
/// <remarks>It rejects every type that is more than plain data, because incoming bytes can instantiate any admitted
/// type.</remarks>
internal sealed class PayloadTypeClosure(TypeContracts contracts, TypeReach reach)
{
    // A generic type may contain itself with ever more deeply nested type arguments.
    const int MaxArgumentDepth = 32;
    const int MaxDepthForDerived = 4;

    readonly OrderedDictionary<Type, bool> _found = [];

    public IReadOnlyCollection<Type> Found => _found.Keys;

    /// <exception cref="ArgumentException">It is not plain data, or its attributes contradict each other.</exception>
    public PayloadTypeClosure Add(IEnumerable<Type> types)
    {
        foreach (var type in types) Walk(type, new Place(TypeNames.Readable(type)));
        return this;
    }

    void Walk(Type type, Place path)
    {
        if (_found.ContainsKey(type)) return;
        if (PlainTypes.IsPlain(type))
        {
            foreach (var part in PartsOf(type)) Walk(part, path);
            return;
        }

        if (DepthOf(type) > MaxArgumentDepth) throw Refused(path, type, "its type arguments are nested without end");
        if (contracts.Converters.Find(type) is { } converter)
        {
            if (converter.MayUseFields) Try(() => WalkFields(type, path));
            if (reach == TypeReach.Fields) return;
            _found.TryAdd(type, true);
            Walk(converter.Stored, path);
            return;
        }

        WalkFields(type, path);
        if (reach < TypeReach.DerivedTypes || DepthOf(type) > MaxDepthForDerived) return;
        Try(() =>
        {
            foreach (var derived in DerivedTypes.Of(type)) Try(() => Walk(derived, path));
        });
    }

    void WalkFields(Type type, Place path)
    {
        if (WhyNotData(type) is { } reason) throw Refused(path, type, reason);
        _found.Add(type, true);

        // Invalid attributes must fail at registration, not when old data is first read.
        if (type.IsEnum)
        {
            JsonForms.Of(contracts).Exact(type);
            return;
        }

        foreach (var argument in type.GetGenericArguments()) Walk(argument, path);
        foreach (var member in contracts.Of(type).Members)
            Walk(member.Type, new Place($"{path.Text}.{ContractMember.NameOf(member.Field.Name)}", member.Field));
    }

    // For types that the application did not register explicitly: one that cannot be stored or loaded is omitted.
    void Try(Action walk)
    {
        var before = _found.Count;
        try
        {
            walk();
        }
        catch (Exception e) when (e is ArgumentException or TypeLoadException or IOException)
        {
            while (_found.Count > before) _found.RemoveAt(_found.Count - 1);
        }
    }

    public static Type[] PartsOf(Type type) => type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;

    static int DepthOf(Type type) => PartsOf(type).Select(part => 1 + DepthOf(part)).DefaultIfEmpty().Max();

    static string? WhyNotData(Type type)
    {
        if (type == typeof(object)) return "any type could hide in it. Declare the type that it holds";
        if (type.ContainsGenericParameters)
            return "it is an open generic type. Register the closed types that are used, as in Register<Page<Order>>()";
        if (type.IsPointer || type.IsByRef || type.IsByRefLike || type.IsFunctionPointer)
            return "it is a pointer or a reference";
        if (typeof(Delegate).IsAssignableFrom(type)) return "it is a delegate. Leave it out of the payload";
        if (typeof(IActorRef).IsAssignableFrom(type) || typeof(ISurrogated).IsAssignableFrom(type)
            || typeof(ActorBase).IsAssignableFrom(type))
            return "it belongs to one actor system. Put a name into the payload instead";
        if (typeof(ISerializable).IsAssignableFrom(type))
            return "it runs code of its own when it is read (ISerializable). Register an IPayloadConverter for it";
        if (!type.IsEnum && type.AndBaseTypes().FirstOrDefault(
            one => IsOfFramework(one) && one != typeof(object) && one != typeof(ValueType)) is { } ancestor)
        {
            return $"{TypeNames.Readable(ancestor)} is a type of .NET that is not known to be plain data. "
                + "Declare a type of your own, or register an IPayloadConverter for it";
        }

        // Hyperion would write its elements without its fields.
        return typeof(IEnumerable).IsAssignableFrom(type)
            ? "it is a collection of its own kind. Hold a standard one in a field, or register an IPayloadConverter"
            : null;
    }

    public static bool IsOfFramework(Type type) =>
        type.Assembly == typeof(object).Assembly || type.Namespace is "System"
        || (type.Namespace?.StartsWith("System.", StringComparison.Ordinal) ?? false);

    static ArgumentException Refused(Place path, Type type, string reason) => new(
        $"{path.Text} cannot be a payload type: {TypeNames.Readable(type)} is not admitted, because {reason}. "
        + (path.Member is not { } member ? ""
            : $"{MemberAdvice.HowToOmit(member)}. If you cannot edit {TypeNames.Readable(member.DeclaringType!)}, "
                + "register an IPayloadConverter for that type. ")
        + "Nothing was registered.");

    /// <summary>Where a type was found: the path from the registered type, and the last member on it.</summary>
    readonly record struct Place(string Text, FieldInfo? Member = null);
}
