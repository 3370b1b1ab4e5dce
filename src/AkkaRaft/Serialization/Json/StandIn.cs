using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>What is serialized in place of an object, and as which type: a list for a LINQ query, say.</summary>
internal readonly record struct StandIn(object Value, Type Type)
{
    // Writing these as a list would lose the comparer.
    static readonly Type[] Keyed =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    /// <summary>The stand-in for the compiler-generated type of a collection expression; else null.</summary>
    /// <remarks>Unlike the other stand-ins, this one does not need <see cref="ExtendedJson"/>.</remarks>
    public static StandIn? OfCollectionExpression(object value, Type declared)
    {
        var type = value.GetType();
        if (!type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)
            || type.GenericTypeArguments is not [var element]
            || !type.IsAssignableTo(typeof(IList<>).MakeGenericType(element))) return null;
        var same = typeof(ReadOnlyCollection<>).MakeGenericType(element);
        return same.IsAssignableTo(declared) ? new StandIn(Activator.CreateInstance(same, value)!, same) : null;
    }

    /// <summary>Whether a top-level value of this type can be written as <see cref="ExtendedJson"/>.</summary>
    public static bool ExistsFor(Type type, PayloadTypes types) => TypeFor(type, typeof(object), types) is not null;

    /// <summary>The stand-in for an object that needs <see cref="ExtendedJson"/>, or null if there is none.</summary>
    /// <param name="value">Its type is admitted, or has a base type with a converter, or is a sequence.</param>
    /// <param name="declared">The declared type of its member, or object for a top-level value.</param>
    /// <param name="types">The registry.</param>
    /// <remarks>Under a <see cref="PayloadLimit"/> a sequence is not copied into its list, because it may be endless.
    /// It is enumerated while it is written.</remarks>
    public static StandIn? Of(object value, Type declared, PayloadTypes types)
    {
        if (TypeFor(value.GetType(), declared, types) is not { } type) return null;
        if (type.IsInstanceOfType(value)) return new StandIn(value, type);
        EagerSequences.Check(value);
        return new StandIn(PayloadLimit.IsSet ? value : Activator.CreateInstance(type, value)!, type);
    }

    /// <summary>Throws if a list would replace an application class that has public members of its own.</summary>
    public static void RequireLossless(object value, Type written)
    {
        const BindingFlags Own = BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly;
        var type = value.GetType();
        if (type == written || !written.IsGenericType || written.GetGenericTypeDefinition() != typeof(List<>)) return;
        if (type.AndBaseTypes().Where(IsOfApplication).Any(one => one.GetFields(Own).Length > 0
            || one.GetProperties(Own).Any(property => property.Name is not ("Item" or "Count" or "IsReadOnly"))))
            throw new UnregisteredTypeException(type);
    }

    // An iterator has public fields for its arguments.
    static bool IsOfApplication(Type type) => type.Assembly != typeof(StandIn).Assembly
        && type.Namespace?.Split('.')[0] is not ("System" or "Microsoft")
        && !type.IsAssignableTo(typeof(System.Collections.IEnumerator));

    static Type? TypeFor(Type type, Type declared, PayloadTypes types)
    {
        var itself = types.Data.Admits(type) ? type : null;

        // Behind a collection interface only plain types keep their name, because a reader may not have registered
        // others.
        if (itself is not null && (PlainTypes.IsPlain(type) || !PlainTypes.IsContainerInterface(declared))) return type;
        return ConvertedBaseOf(type, declared, types) ?? ListFor(type, declared, types) ?? itself;
    }

    // A standard converter knows nothing of what an application's class adds.
    static Type? ConvertedBaseOf(Type type, Type declared, PayloadTypes types) =>
        type.AndBaseTypes().Skip(1).Concat(type.GetInterfaces()).FirstOrDefault(parent =>
            parent.IsAssignableTo(declared) && types.Data.Admits(parent)
            && types.Contracts.Converters.Find(parent) is not null
            && (!PlainTypes.IsPlain(parent) || parent.Assembly == type.Assembly));

    // For sequences such as a LINQ query, an iterator, or the keys of a dictionary.
    static Type? ListFor(Type type, Type declared, PayloadTypes types)
    {
        var interfaces = type.GetInterfaces().Where(one => one.IsGenericType)
            .ToLookup(one => one.GetGenericTypeDefinition());
        if (declared == typeof(object) && Keyed.Any(interfaces.Contains)) return null;
        return interfaces[typeof(IEnumerable<>)]
            .Select(sequence => typeof(List<>).MakeGenericType(sequence.GenericTypeArguments))
            .FirstOrDefault(list => list.IsAssignableTo(declared) && types.Data.Admits(list));
    }
}
