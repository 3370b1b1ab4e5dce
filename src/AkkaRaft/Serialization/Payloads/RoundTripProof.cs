namespace AkkaRaft.Serialization;

/// <summary>Proves that every value of a type that can be written can also be read back.</summary>
/// <remarks>Reading can fail only in application code (serializers, converters, callbacks), when two distinct keys are
/// read as equal, or when a type is not found by its name.</remarks>
internal sealed class RoundTripProof(RegisteredTypes types)
{
    readonly HashSet<Type> _visited = [];

    public bool HoldsFor(Type type)
    {
        // If the proof fails for a type that was already visited, the overall result is false anyway.
        if (IsScalar(type) || !_visited.Add(type)) return true;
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
        && container.GenericTypeArguments[0] is var key && (!IsScalar(key) || key == typeof(DateTime));

    static bool IsScalar(Type type) => type.IsEnum || PlainTypes.Values.Contains(type);
}
