using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>An object contains a value whose type is not registered.</summary>
internal sealed class UnregisteredTypeException(Type type)
    : SerializationException(PayloadTypes.NotRegistered(TypeNames.Of(type)).Message)
{
    public Type Type => type;
}
