using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Carries an operator's read of raw data, and its answer, in the payloads of a query.</summary>
internal static class InspectionFormat
{
    /// <summary>The serializer id of such a payload. Those of real serializers are not negative.</summary>
    const int Id = -7471;

    public static Payload Write(IMessage message) => new(Id, "", message.ToByteArray());

    /// <returns>Null for a corrupt payload, and for a kind that only a later release knows.</returns>
    public static Proto.Inspection? TryRead(Payload payload)
    {
        try
        {
            return payload is { SerializerId: Id, IsIntact: true }
                && Parser<Proto.Inspection>.Read(payload.Bytes.Span) is { KindCase: not 0 } read ? read : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    public static Proto.InspectedPage ReadPage(Payload payload) => payload is { SerializerId: Id, IsIntact: true }
        ? Parser<Proto.InspectedPage>.Read(payload.Bytes.Span)
        : throw WireChecks.Bad("the page is corrupt");
}
