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

    /// <summary>Serializes for a group that has at least this format.</summary>
    public EncodedRequest Encode(bool isCommand, object body, int format)
    {
        if (!isCommand || body is not IdempotentCommand keyed)
            return Sendable(Serialize(isCommand, body, format, reserved: 0), isCommand, body.GetType(), settings);

        // A group that stores keys has the newest format, and any other rejects the command without reading it.
        var command = Serialize(isCommand, keyed.Command, Formats.Newest,
            IdempotentPayload.Overhead(keyed.Fingerprint is not null));
        var wrapped = new EncodedRequest(keyed.Wrap(command.Newest));
        return Sendable(wrapped, isCommand, keyed.Command.GetType(), settings) with { KeyOwner = keyed.Owner };
    }

    /// <summary>Replaces a request that exceeds a message by a reference, so that it is sent in pieces.</summary>
    public static EncodedRequest Sendable(EncodedRequest payload, bool isCommand, Type type,
        RaftClientSettings settings)
    {
        if (payload.Size <= settings.MaxCommandSize) return payload;
        if (payload.Newest.Bytes.Length > settings.MaxPayloadSize)
            throw ClientErrors.TooLarge(isCommand, type, payload.Size, settings);
        return new EncodedRequest(PayloadReference.To(payload.Newest)) { Large = payload.Newest };
    }

    EncodedRequest Serialize(bool isCommand, object body, int format, int reserved)
    {
        var type = body.GetType();
        try
        {
            if (type != _lastSent)
            {
                codec.Admit([type]);
                _lastSent = type;
            }

            var whole = settings.MaxCommandSize - reserved;
            var most = Math.Max(whole, settings.MaxPayloadSize - reserved);
            using var limit = PayloadLimit.ForMessage(most);
            using var rules = (isCommand ? ValueRules.OfThisProcess : ValueRules.OfThisProcess.ForReading).Use();
            // A group with an older log format cannot take a request in pieces, but a shorter encoding may fit.
            var payload = EncodedRequest.Of(codec, body, format, format < Formats.Tables ? whole : most);
            return format < Formats.Tables && payload.Size > whole && most > whole
                ? EncodedRequest.Of(codec, body, Formats.Tables, most)
                : payload;
        }
        catch (Exception cause)
        {
            throw ClientErrors.NotSerializable(isCommand, type, cause);
        }
    }
}
