using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>An object holds one of a type that is not registered.</summary>
internal sealed class UnregisteredTypeException(Type type)
    : SerializationException(PayloadTypes.NotRegistered(TypeNames.Of(type)).Message)
{
    public Type Type => type;
}
