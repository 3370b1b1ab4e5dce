using System.Collections;
using System.Collections.Concurrent;
using System.Numerics;
using Hyperion;
using Hyperion.SerializerFactories;
using Hyperion.ValueSerializers;

namespace AkkaRaft.Serialization;

/// <summary>Restricts Hyperion, the serializer of formats 1 and 2, to writing registered and plain types.</summary>
internal sealed class HyperionGate(IAdmittedTypes types) : ValueSerializerFactory
{
    public override bool CanSerialize(Hyperion.Serializer serializer, Type type) =>
        type == typeof(BigInteger) || IsOurs(type);

    public override bool CanDeserialize(Hyperion.Serializer serializer, Type type) =>
        throw NestedObjectSerializer.NeverRead();

    /// <summary>Builds Hyperion's own serializer, and wraps it to limit the depth.</summary>
    public override ValueSerializer BuildSerializer(
        Hyperion.Serializer serializer, Type type, ConcurrentDictionary<Type, ValueSerializer> typeMapping)
    {
        if (type == typeof(BigInteger)) return typeMapping.GetOrAdd(type, new HyperionBigInteger.Writer());

        var fields = new ObjectSerializer(type);
        var nested = new NestedObjectSerializer(fields);
        if (!typeMapping.TryAdd(type, nested)) return typeMapping[type];
        try
        {
            serializer.CodeGenerator.BuildSerializer(serializer, fields);
        }
        catch
        {
            // A partly built serializer would block the next caller forever. Those of the enclosing containers are
            // partly built too, and finished ones may refer to either. So remove all except those of primitives.
            foreach (var (known, made) in typeMapping)
            {
                if (made is ObjectSerializer or NestedObjectSerializer) typeMapping.TryRemove(known, out _);
            }

            throw;
        }

        return nested;
    }

    // Hyperion's own factories write .NET's values and containers, which cannot contain themselves.
    bool IsOurs(Type type)
    {
        var data = types.Compatible;
        if (data.Types.Contains(type)) return !type.IsEnum && !type.IsInterface;

        // A bare object has no data; the entries of a dictionary are declared so.
        if (data.AdmitsAsDeclared(type) || type == typeof(DictionaryEntry) || type == typeof(DictionaryEntry[])
            || type == typeof(object)) return false;
        throw types.Refusal(type);
    }

    /// <summary>
    /// Creates a serializer that ignores object identity, because equal commands must have equal bytes.
    /// </summary>
    /// <remarks>A shared object is therefore read as two. Version tolerance adds the field names, which the reader
    /// needs.</remarks>
    public static Hyperion.Serializer NewHyperion(IAdmittedTypes types) => new(new SerializerOptions(
        versionTolerance: true, preserveObjectReferences: false, surrogates: null,
        serializerFactories: [new HyperionGate(types)], knownTypes: null, ignoreISerializable: false,
        packageNameOverrides: null, disallowUnsafeTypes: true, typeFilter: DisabledTypeFilter.Instance));
}
