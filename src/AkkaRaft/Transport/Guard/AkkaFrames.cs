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

    public static ByteString Write(Pdu.ControlKind kind, Pdu.Greeting? greeting = null) =>
        new Pdu.Frame { Control = new Pdu.Control { Kind = kind, Greeting = greeting } }.ToByteString();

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
        },
    }.ToByteString();

    /// <summary>Asks about each message of a frame.</summary>
    /// <param name="frame">The frame.</param>
    /// <param name="receiver">The address of the system that it goes to.</param>
    /// <param name="admit">Returns null to drop a message; otherwise the message, perhaps with another sender.</param>
    /// <returns>The admitted message, a bundle of the admitted ones, or null.</returns>
    public static RemoteMessage? Filter(Pdu.Frame? frame, string receiver, Func<RemoteMessage, RemoteMessage?> admit)
    {
        if (frame is not { Control: null, Container.Envelope: { } envelope }) return null;
        var body = envelope.Body ?? new Pdu.Body();
        var message = new RemoteMessage(
            envelope.Recipient?.Path ?? "", envelope.Sender?.Path, body.Serializer, body.Manifest.ToStringUtf8(),
            body.Data) { IsSystemMessage = envelope.Sequence != NoSequence };
        if (BundleIn(message, receiver) is not { } bundle) return admit(message);

        var rest = new Serialization.Proto.MessageBundle { Version = bundle.Version };
        foreach (var part in bundle.Messages)
        {
            if (admit(new(receiver + part.To, part.From, RaftWireSerializer.Id, part.Manifest, part.Data))
                is not { From: { } from }) continue;
            part.From = from;
            rest.Messages.Add(part);
        }

        return rest.Messages.Count == 0 ? null : message with { Data = rest.ToByteString() };
    }

    /// <summary>The manifest in a frame, found without copying. Only for a peer that would not disguise it.</summary>
    public static ReadOnlySpan<byte> PeekManifest(ByteString frame)
    {
        try
        {
            var container = Field(frame.Memory, Pdu.Frame.ContainerFieldNumber);
            var body = Field(Field(container, Pdu.Container.EnvelopeFieldNumber), Pdu.Envelope.BodyFieldNumber);
            return Field(body, Pdu.Body.ManifestFieldNumber).Span;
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
