using System.Collections.Concurrent;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// The nodes that will read a payload. They have different versions of the types, but must all read the same value.
/// </summary>
/// <remarks>The writer omits a member that some of them do not know, provided that this loses nothing. A renamed member
/// is written under a name that all of them know.</remarks>
internal sealed class JsonReaders(Capabilities common)
{
    readonly ConcurrentDictionary<string, TypeShape> _shapes = new();
    readonly ConcurrentDictionary<(Type Type, bool IsExtended), bool> _alike = new();

    public static SerializationException Unreadable(string what) =>
        new($"{what}, as not all nodes have the same version of the application");

    /// <summary>Whether all readers have this node's version of a type and of the types nested in it.</summary>
    public bool AreAlike(Type type, bool isExtended, PayloadCodec here) => _alike.GetOrAdd(
        (type, isExtended), static (key, state) => state.here.ShapesOf([key.Type], key.IsExtended)
            .All(inside => state.common.Members.TryGetValue(inside.Key, out var shape)
                && shape.SetEquals(inside.Value)),
        (here, common));

    /// <summary>
    /// A manifest that all readers know. For a collection, they must know the current name of every type in it.
    /// </summary>
    public string ManifestOf(Type type, TypeContracts contracts)
    {
        if (!PlainTypes.IsPlain(type)) return NameOf(type, contracts);
        var closure = new PayloadTypeClosure(contracts, TypeReach.Converters).Add([type]);
        return closure.Found.FirstOrDefault(inside => NameOf(inside, contracts) != TypeNames.Of(inside)) is { } renamed
            ? throw Unreadable($"the type \"{renamed}\" cannot be read everywhere") : TypeNames.Of(type);
    }

    public string NameOf(Type type, TypeContracts contracts) =>
        contracts.Changes.FormerNames(type).Prepend(TypeNames.Of(type)).FirstOrDefault(common.Members.ContainsKey)
        ?? throw Unreadable($"the type \"{type}\" cannot be read everywhere");

    public TypeShape ShapeOf(Type type, TypeContracts contracts) => ShapeOf(NameOf(type, contracts));

    TypeShape ShapeOf(string name) =>
        _shapes.GetOrAdd(name, static (name, common) => new TypeShape(common.MembersOf(name)), common);
}
