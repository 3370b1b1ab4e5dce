using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaRaft.Transport;
using Google.Protobuf;

namespace AkkaRaft.Tests.Transport;

/// <summary>Has its own implementation of Akka.Remote's frames and TLS.</summary>
internal static class FramedTls
{
    const int LengthBytes = sizeof(int);

    /// <summary>Returns why the other side refuses it.</summary>
    public static async Task<string?> VerdictWithoutCertificate(TcpClient tcp, TimeSpan patience)
    {
        var wire = new Wire(tcp.GetStream());
        var frames = new FrameStream(wire, NoLogger.Instance);
        var reading = wire.Read(frames);
        await using var tls = new SslStream(frames);
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "127.0.0.1",
            RemoteCertificateValidationCallback = (_, _, _, _) => true }).WaitAsync(patience);
        var verdict = await HandshakeResult.Exchange(tls, null).WaitAsync(patience);
        tcp.Close();
        await reading;
        return verdict;
    }

    // Akka.Remote's frames begin with their length: four bytes, little-endian.
    sealed class Wire(NetworkStream stream) : AssociationHandle(Address.AllSystems, Address.AllSystems)
    {
        public override bool Write(ByteString payload)
        {
            Span<byte> head = stackalloc byte[LengthBytes];
            BinaryPrimitives.WriteInt32LittleEndian(head, payload.Length);
            stream.Write(head);
            stream.Write(payload.Span);
            return true;
        }

        public async Task Read(FrameStream into)
        {
            try
            {
                var head = new byte[LengthBytes];
                while (true)
                {
                    await stream.ReadExactlyAsync(head);
                    var payload = new byte[BinaryPrimitives.ReadInt32LittleEndian(head)];
                    await stream.ReadExactlyAsync(payload);
                    into.Notify(new InboundPayload(ByteString.CopyFrom(payload)));
                }
            }
            catch (Exception ended) when (ended is IOException or ObjectDisposedException)
            {
                into.Notify(new Disassociated(DisassociateInfo.Unknown));
            }
        }

        [Obsolete("Use the method that states reasons to make sure disassociation reasons are logged.")]
        public override void Disassociate() => stream.Close();
    }
}
