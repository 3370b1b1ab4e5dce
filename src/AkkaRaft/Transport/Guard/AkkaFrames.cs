using System.Runtime.Serialization;
using AkkaRaft.Serialization;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>A serialized message between two actors, alone in its frame or in a bundle.</summary>
/// <param name="To">The recipient's path, with its address.</param>
/// <param name="From">The sender's path, with its address; null if there is no sender.</param>
/// <param name="Serializer">The serializer's id.</param>
/// <param name="Manifest">The manifest.</param>
/// <param name="Data">The bytes.</param>
internal readonly record struct RemoteMessage(string To, string? From, int Serializer, string Manifest, ByteString Data)
{
    /// <summary>Whether Akka.Remote delivers it reliably, as it does with watches and supervision.</summary>
    public bool IsSystemMessage { get; init; }
}

/// <summary>Reads and writes the frames of Akka.Remote, without deserializing the messages in them.</summary>
internal static class AkkaFrames
{
    const ulong NoSequence = ulong.MaxValue;

    public static readonly ByteString Disassociate =
        new Pdu.Frame { Control = new Pdu.Control { Kind = Pdu.ControlKind.Disassociate } }.ToByteString();

    /// <returns>Null if the bytes are not such a message.</returns>
    public static T? TryRead<T>(ByteString bytes) where T : class, IMessage<T>, new()
    {
        try
        {
            return Parser<T>.Read(bytes.Span);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    public static ByteString Write(RemoteMessage message) => new Pdu.Frame
    {
        Container = new Pdu.Container
        {
            Envelope = new Pdu.Envelope
            {
                Recipient = new Pdu.Actor { Path = message.To },
                Sender = message.From is { } from ? new Pdu.Actor { Path = from } : null,
                Sequence = message.IsSystemMessage ? 0 : NoSequence,
                Body = new Pdu.Body
                {
                    Data = message.Data,
                    Serializer = message.Serializer,
                    Manifest = ByteString.CopyFromUtf8(message.Manifest),
                },
            },
        }.ToByteString(),
    }.ToByteString();

    /// <summary>Asks about each message of a frame that is not a control frame.</summary>
    /// <param name="bytes">The frame.</param>
    /// <param name="container">Its container.</param>
    /// <param name="receiver">The address of the system that it goes to.</param>
    /// <param name="admits">Decides on one message. Something unreadable is shown as a message without paths.</param>
    /// <returns>The frame, one with only the admitted part of its bundle, or null.</returns>
    public static ByteString? Filter(ByteString bytes, ByteString container, string receiver,
        Predicate<RemoteMessage> admits)
    {
        var read = container.IsEmpty ? null : TryRead<Pdu.Container>(container);
        // Akka.Remote acknowledges after each reconnection, even if it never got a system message. A false
        // acknowledgment can only quarantine its own sender.
        if (read is { Envelope: null }) return bytes;
        var envelope = read?.Envelope;
        var message = new RemoteMessage(envelope?.Recipient?.Path ?? "", envelope?.Sender?.Path,
            envelope?.Body?.Serializer ?? 0, envelope?.Body?.Manifest.ToStringUtf8() ?? "",
            envelope?.Body?.Data ?? ByteString.Empty) { IsSystemMessage = envelope is { Sequence: not NoSequence } };
        if (BundleIn(message, receiver) is not { } bundle) return admits(message) ? bytes : null;

        var admitted = bundle.Messages.Where(one =>
            admits(new RemoteMessage(receiver + one.To, one.From, RaftWireSerializer.Id, one.Manifest, one.Data)))
            .ToList();
        if (admitted.Count == 0) return null;
        if (admitted.Count == bundle.Messages.Count) return bytes;
        var rest = new Serialization.Proto.MessageBundle { Version = bundle.Version, Messages = { admitted } };
        return Write(message with { Data = rest.ToByteString() });
    }

    /// <summary>The manifest in a frame, found without copying. Only for a peer that would not disguise it.</summary>
    public static ReadOnlySpan<byte> PeekManifest(ByteString frame)
    {
        try
        {
            var envelope = Field(Field(frame.Memory, Pdu.Frame.ContainerFieldNumber), Pdu.Container.EnvelopeFieldNumber);
            return Field(Field(envelope, Pdu.Envelope.BodyFieldNumber), Pdu.Body.ManifestFieldNumber).Span;
        }
        catch (SerializationException)
        {
            return [];
        }
    }

    static Serialization.Proto.MessageBundle? BundleIn(RemoteMessage message, string receiver) =>
        message is { Serializer: RaftWireSerializer.Id, Manifest: BundleFormat.Manifest, IsSystemMessage: false }
        && message.From is null && message.To == receiver + BundleReceiver.LocalPath
            ? TryRead<Serialization.Proto.MessageBundle>(message.Data)
            : null;

    static ReadOnlyMemory<byte> Field(ReadOnlyMemory<byte> message, int number)
    {
        for (var fields = new MessageFields(message); fields.MoveNext();)
        {
            if (fields.Number == number) return fields.Bytes();
        }

        return default;
    }
}
