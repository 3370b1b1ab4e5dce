using AkkaRaft.Serialization.Contracts;

namespace AkkaRaft.Serialization;

/// <summary>Proves for a type that each of its values that can be written can also be read.</summary>
/// <remarks>Reading fails only in the application's code (serializers, converters, callbacks), where two keys that
/// were different are read as equal, or where a type is not found by its name.</remarks>
internal sealed class RoundTripProof(RegisteredTypes types)
{
    readonly HashSet<Type> _met = [];

    public bool HoldsFor(Type type)
    {
        // If it fails for a type that was met before, the whole answer is false anyway.
        if (IsSingleValue(type) || !_met.Add(type)) return true;
        if (!type.IsInterface && !IsFoundByName(type)) return false;
        if (type.IsArray) return HoldsFor(type.GetElementType()!);
        if (PlainTypes.IsContainer(type) || PlainTypes.IsContainerInterface(type))
            return !MayMergeKeys(type) && Array.TrueForAll(type.GenericTypeArguments, HoldsFor);
        return types.Data.Types.Contains(type) && types.Data.Types.Where(type.IsAssignableFrom).All(HoldsForMembers);
    }

    bool HoldsForMembers(Type type) =>
        types.Contracts.Converters.Find(type) is null && SerializationCallbacks.Of(type) is null
        && IsFoundByName(type) && types.Contracts.Of(type).Members.All(member => HoldsFor(member.Type));

    bool IsFoundByName(Type type) => types.Data.Find(types.Contracts.NameOf(type)) == type;

    // Any collection interface may hold a set. A local DateTime is read as UTC.
    static bool MayMergeKeys(Type container) =>
        (container.IsInterface || (container.GetProperty("Comparer") ?? container.GetProperty("KeyComparer")) != null)
        && container.GenericTypeArguments[0] is var key && (!IsSingleValue(key) || key == typeof(DateTime));

    static bool IsSingleValue(Type type) => type.IsEnum || PlainTypes.Values.Contains(type);
}
