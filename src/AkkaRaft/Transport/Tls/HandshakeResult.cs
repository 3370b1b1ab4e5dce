using System.Buffers.Binary;
using System.Net.Security;

namespace AkkaRaft.Transport;

/// <summary>
/// Each side's first message after the TLS handshake: whether it accepts the peer, and if not, why. A rejected peer
/// would otherwise see only a broken connection.
/// </summary>
internal static class HandshakeResult
{
    const byte Accepted = 1;
    const byte Refused = 2;
    const int HeadBytes = sizeof(byte) + sizeof(ushort);
    const int MaxBytes = 2048;

    /// <summary>Returns why the peer refuses this side, or null.</summary>
    /// <exception cref="IOException">The connection has ended, or the peer's message is invalid.</exception>
    public static async Task<string?> Exchange(SslStream tls, string? refusal)
    {
        var reason = Encoding.UTF8.GetBytes(refusal ?? "");
        var length = Math.Min(reason.Length, MaxBytes);
        var ours = new byte[HeadBytes + length];
        ours[0] = refusal is null ? Accepted : Refused;
        BinaryPrimitives.WriteUInt16BigEndian(ours.AsSpan(1), (ushort)length);
        reason.AsSpan(0, length).CopyTo(ours.AsSpan(HeadBytes));
        await tls.WriteAsync(ours).ConfigureAwait(false);

        var head = new byte[HeadBytes];
        await tls.ReadExactlyAsync(head).ConfigureAwait(false);
        var theirs = new byte[BinaryPrimitives.ReadUInt16BigEndian(head.AsSpan(1))];
        if (head[0] is not (Accepted or Refused) || theirs.Length > MaxBytes)
            throw new IOException("its first message after the handshake is not of this protocol");
        await tls.ReadExactlyAsync(theirs).ConfigureAwait(false);
        return head[0] == Accepted ? null : OneLine(Encoding.UTF8.GetString(theirs));
    }

    // The text comes from an untrusted peer, and goes into our log.
    static string OneLine(string text) => string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c));
}
