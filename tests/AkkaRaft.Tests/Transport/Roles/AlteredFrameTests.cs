using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;
using AkkaRaft.Transport;
using CsCheck;
using Google.Protobuf;
using static AkkaRaft.Tests.Transport.Roles.GuardedPeer;
using Pdu = AkkaRaft.Transport.Pdu;

namespace AkkaRaft.Tests.Transport.Roles;

/// <summary>
/// Gives the filter truncated and altered frames. What it admits is judged with Akka.Remote's own parsers, and with
/// the code that would deliver it.
/// </summary>
public sealed class AlteredFrameTests
{
    const string Role = "client:default:read-only";

    /// <summary>Parsing makes an object of about 100 bytes from 2, and each denial formats a few sentences.</summary>
    const int MaxBytesPerByte = 1000;

    static readonly string[] Allowed = ["LQ", "NQ", "SQ", "XQ", "HQ", "QB", "LC", "EQ", "FQ", "FR"];

    static readonly Gen<RemoteMessage> Single = Gen.Select(
        OneOf([.. Messages.Wire.Values]),
        Gen.Frequency((6, Gen.Const(NodeActor)), (1, OneOf(Own + "/user/app", Own + "/system/raft-other/node"))),
        Gen.Frequency((6, Gen.Const(ClientActor)), (1, Gen.Const(NodeActor))),
        (message, to, from) => Message(message, to, from));

    static readonly Gen<RemoteMessage> Bundle = Single.List[0, 6].Select(parts => new RemoteMessage(
        Own + BundleReceiver.LocalPath, null, RaftWireSerializer.Id, BundleFormat.Manifest,
        new AkkaRaft.Serialization.Proto.MessageBundle
        {
            Version = Formats.Bundles,
            Messages =
            {
                parts.Select(part => new AkkaRaft.Serialization.Proto.BundledMessage
                    { To = part.To[Own.Length..], From = part.From, Manifest = part.Manifest, Data = part.Data }),
            },
        }.ToByteString()));

    static readonly Gen<ByteString> Frame = Gen.Frequency(
        (4, Single), (4, Bundle), (1, OneOf(17, 1).Select(serializer => ProbeAnswer(serializer))))
        .Select(AkkaFrames.Write);

    // Protobuf merges concatenated messages, and an altered inner message has correct lengths around it.
    static readonly Gen<ByteString> Altered = Gen.Select(Frame, Frame, Gen.Int[0, 5], Gen.ULong.Array[0, 3],
        (first, second, how, edits) => how switch
        {
            0 => Edited(first, edits),
            1 => Edited(Joined(first, second), edits),
            2 => Framed(Edited(ContainerIn(first), edits)),
            3 => Framed(Edited(Joined(ContainerIn(first), ContainerIn(second)), edits)),
            4 => Edited(Joined(Handshake(), first), edits),
            _ => WithEditedData(first, edits),
        });

    [Fact, Slow]
    public void The_filter_never_throws_admits_nothing_forbidden_and_uses_bounded_memory()
    {
        var (control, admitted, denied) = (NewControl(), 0, 0);
        Altered.Sample(frame =>
        {
            var peer = new GuardedPeer(control, Role).Connect();
            var before = GC.GetAllocatedBytesForCurrentThread();

            var passed = peer.Guard.Inbound(frame);

            // The constant covers what is initialized at the first use.
            (GC.GetAllocatedBytesForCurrentThread() - before)
                .ShouldBeLessThan((1 << 20) + (MaxBytesPerByte * frame.Length));
            peer.Guard.Outbound(frame);
            peer.Guard.OnEnded();
            if (passed is null) denied++;
            else admitted += Delivered(passed, peer.KnownAs);
            foreach (var role in (string[])[Role, "node"])
            {
                var unannounced = new GuardedPeer(control, role);
                unannounced.Guard.Inbound(frame);
                unannounced.Guard.Inbound(frame);
                unannounced.Guard.OnEnded();
            }
        }, iter: 30_000, threads: 1);

        Math.Min(admitted, denied).ShouldBeGreaterThan(1000);
    }

    [Fact]
    public void Any_address_in_a_handshake_is_refused_or_tagged()
    {
        var (control, text) = (NewControl(), Gen.String[Gen.Char["aA1.:[]%-+\\"], 0, 6]);
        Gen.Select(text, Gen.Int[0, 70_000]).Sample((host, port) =>
        {
            var (peer, handshake) = (new GuardedPeer(control, Role), Handshake(host, (uint)port));

            if (peer.Guard.Inbound(handshake) is null) return;

            var known = new GuardedPeer(control, Role).Connect(handshake).KnownAs;
            HolderAddress.IsTagged(ActorPath.Parse($"{known}/user/client").Address).ShouldBeTrue();
        }, iter: 20_000);
    }

    [Fact]
    public void A_frame_full_of_empty_messages_is_within_the_bound()
    {
        var parts = Enumerable.Repeat(new AkkaRaft.Serialization.Proto.BundledMessage(), 60_000);
        var frame = AkkaFrames.Write(new RemoteMessage(
            Own + BundleReceiver.LocalPath, null, RaftWireSerializer.Id, BundleFormat.Manifest,
            new AkkaRaft.Serialization.Proto.MessageBundle { Messages = { parts } }.ToByteString()));
        var peer = new GuardedPeer(NewControl(), Role).Connect();
        var before = GC.GetAllocatedBytesForCurrentThread();

        peer.Guard.Inbound(frame).ShouldBeNull();

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(MaxBytesPerByte * frame.Length);
    }

    static Gen<T> OneOf<T>(params T[] values) => Gen.Int[0, values.Length - 1].Select(at => values[at]);

    // Asserts on each message that Akka.Remote would deliver from the frame, and counts them.
    static int Delivered(ByteString frame, Address peer)
    {
        var outer = AsAkka("AkkaProtocolMessage", frame);
        if (outer is null || At(outer, 2) is not null) return 0;
        if (At(AsAkka("AckAndEnvelopeContainer", (ByteString)At(outer, 1)!), 2) is not IMessage envelope) return 0;
        var (to, from) = ((string)At(envelope, 1, 1)!, (string?)At(envelope, 4, 1));
        var (data, serializer) = ((ByteString)At(envelope, 2, 1)!, (int)At(envelope, 2, 2)!);
        var manifest = ((ByteString)At(envelope, 2, 3)!).ToStringUtf8();
        At(envelope, 5).ShouldBe(ulong.MaxValue);
        if ((serializer, manifest) == (16, "AID"))
        {
            At(AsAkka("ActorIdentity", data), 1, 2).ShouldBe(17);
            return IsAllowed(to, from, "SQ", peer);
        }

        serializer.ShouldBe(RaftWireSerializer.Id);
        if (manifest != BundleFormat.Manifest) return IsAllowed(to, from, manifest, peer);
        to.ShouldBe(Own + BundleReceiver.LocalPath);
        return AkkaRaft.Serialization.Proto.MessageBundle.Parser.ParseFrom(data).Messages
            .Sum(part => IsAllowed(Own + part.To, part.From, part.Manifest, peer));
    }

    static int IsAllowed(string to, string? from, string manifest, Address peer)
    {
        Allowed.ShouldContain(manifest);
        var path = ActorPath.Parse(to);
        path.Address.ShouldBe(Address.Parse(Own));
        path.Elements.ShouldBe(["system", manifest is "LQ" or "NQ" ? path.Elements[1] : "raft-default", "node"]);
        if (from is not null && ActorPath.TryParse(from, out var sender)) sender.Address.ShouldBe(peer);
        return 1;
    }

    static IMessage? AsAkka(string type, ByteString bytes)
    {
        var message = (IMessage)Activator.CreateInstance(typeof(Akka.Remote.RemoteSettings).Assembly
            .GetType($"Akka.Remote.Serialization.Proto.Msg.{type}", throwOnError: true)!)!;
        try
        {
            message.MergeFrom(bytes);
            return message;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    static object? At(object? message, params int[] fields) => fields.Aggregate(message, (parent, field) =>
        parent is IMessage read ? read.Descriptor.Fields[field].Accessor.GetValue(read) : null);

    static ByteString ContainerIn(ByteString frame) => Pdu.Frame.Parser.ParseFrom(frame).Container.ToByteString();

    // Any message with bytes in its first field will do.
    static ByteString Framed(ByteString container) => new Pdu.Body { Data = container }.ToByteString();

    static ByteString Joined(ByteString first, ByteString second) => ByteString.CopyFrom([.. first, .. second]);

    static ByteString WithEditedData(ByteString frame, ulong[] edits)
    {
        var container = Pdu.Container.Parser.ParseFrom(ContainerIn(frame));
        container.Envelope.Body.Data = Edited(container.Envelope.Body.Data, edits);
        return Framed(container.ToByteString());
    }

    static ByteString Edited(ByteString original, ulong[] edits)
    {
        var bytes = original.ToList();
        foreach (var edit in edits.TakeWhile(_ => bytes.Count > 0))
        {
            var hash = System.IO.Hashing.XxHash3.HashToUInt64(BitConverter.GetBytes(edit));
            var (at, value) = ((int)((hash >> 16) % (ulong)bytes.Count), (byte)(hash >> 8));
            if (hash % 5 == 0) bytes.RemoveRange(at, bytes.Count - at);
            else if (hash % 5 == 1) bytes.RemoveAt(at);
            else if (hash % 5 == 2) bytes.Insert(at, value);
            else bytes[at] = hash % 5 == 3 ? value : (byte)(bytes[at] ^ (1 << (value % 8)));
        }

        return ByteString.CopyFrom([.. bytes]);
    }
}
