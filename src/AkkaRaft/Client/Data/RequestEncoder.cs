using AkkaRaft.Serialization;

namespace AkkaRaft.Client;

/// <summary>
/// Serializes commands and queries, and enforces the client's size limits. It runs on the caller's thread: this is the
/// most expensive step, and the caller may change the object afterwards.
/// </summary>
internal sealed class RequestEncoder(IPayloadCodec codec, RaftClientSettings settings)
{
    // The type that was registered last. Most calls use the same one as the previous call.
    Type? _lastSent;

    public RequestBody Encode(bool isCommand, object body)
    {
        if (!isCommand || body is not IdempotentCommand keyed)
            return Sendable(Serialize(isCommand, body, reserved: 0), isCommand, body.GetType(), settings);

        var command = Serialize(isCommand, keyed.Command, IdempotentPayload.Overhead(keyed.Fingerprint is not null));
        var sendable = Sendable(keyed.Wrap(command), isCommand, keyed.Command.GetType(), settings);
        return sendable with { KeyOwner = keyed.Owner };
    }

    /// <summary>Replaces a request that exceeds a message by a reference, so that it is sent in pieces.</summary>
    public static RequestBody Sendable(Payload payload, bool isCommand, Type type, RaftClientSettings settings)
    {
        if (payload.Size <= settings.MaxCommandSize) return new RequestBody(payload);
        if (payload.Bytes.Length > settings.MaxPayloadSize)
            throw ClientErrors.TooLarge(isCommand, type, payload.Size, settings);
        return new RequestBody(PayloadReference.To(payload)) { Large = payload };
    }

    Payload Serialize(bool isCommand, object body, int reserved)
    {
        var type = body.GetType();
        try
        {
            if (type != _lastSent)
            {
                codec.Admit([type]);
                _lastSent = type;
            }

            var most = Math.Max(settings.MaxCommandSize, settings.MaxPayloadSize) - reserved;
            using var limit = PayloadLimit.ForMessage(most);
            using var rules = (isCommand ? ValueRules.OfThisProcess : ValueRules.OfThisProcess.ForReading).Use();
            return codec.Rewrite(codec.Encode(body, Formats.Newest), most);
        }
        catch (Exception cause)
        {
            throw ClientErrors.NotSerializable(isCommand, type, cause);
        }
    }
}
