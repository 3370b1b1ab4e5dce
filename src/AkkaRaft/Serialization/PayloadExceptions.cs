namespace AkkaRaft;

/// <summary>This node cannot read a command, query, result or snapshot. Nothing was changed.</summary>
/// <remarks>The bytes are corrupt, the type is not registered, or the serializer is missing or fails.</remarks>
public sealed class PayloadUnreadableException : Exception
{
    internal PayloadUnreadableException(int serializerId, string manifest, string message, Exception? cause = null)
        : base(message, cause)
    {
        SerializerId = serializerId;
        PayloadManifest = manifest;
    }

    /// <summary>The id of the Akka serializer that wrote the payload.</summary>
    public int SerializerId { get; }

    /// <summary>The serializer's name for the type; AkkaRaft's own write "Namespace.Type, Assembly".</summary>
    public string PayloadManifest { get; }
}

/// <summary>A type is not registered, or its serializer cannot write the object. Nothing was sent.</summary>
public sealed class PayloadUnwritableException : Exception
{
    internal PayloadUnwritableException(Type payloadType, string message, Exception? cause = null)
        : base(message, cause) => PayloadType = payloadType;

    /// <summary>The type of the object.</summary>
    public Type PayloadType { get; }
}
