using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Process.Tests;

[Slow]
public sealed class ManyClientsTests(ITestOutputHelper output) : ClusterTest(output)
{
    /// <summary>A thousand ActorSystems do not fit in a test, so each socket sends only the handshake of one.</summary>
    [FactWith(Needs.Linux)]
    public Task A_thousand_associations_need_fewer_than_sixty_threads() => WithCluster(1, async cluster =>
    {
        var node = cluster.Nodes[0];
        // The number of the runtime's own threads depends on this.
        node.Environment["DOTNET_PROCESSOR_COUNT"] = "2";
        await cluster.Start(Patience);
        var clients = Enumerable.Range(0, 1000).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp)).ToList();
        try
        {
            foreach (var client in clients)
            {
                await client.ConnectAsync(IPEndPoint.Parse(node.Address));
                await client.SendAsync(Associate(((IPEndPoint)client.LocalEndPoint!).Port));
                var answer = new byte[256];
                await client.ReceiveAsync(answer).WaitAsync(Patience);
                answer[6..8].ShouldBe([0x08, 0x01], "The node associates, too.");
            }

            (await Hashmap.Run("add", "visits", "1", "--peers", $"{node}", "--timeout", "60s")).Output.Trim()
                .ShouldBe("1");
            Directory.GetDirectories($"/proc/{node.Process!.Id}/task").Length.ShouldBeLessThan(60);
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    });

    /// <summary>A frame with an AkkaProtocolMessage of Akka.Remote's WireFormats.proto.</summary>
    static byte[] Associate(int port)
    {
        byte[] origin = [.. Field(1, "client"u8), .. Field(2, "127.0.0.1"u8),
            0x18, (byte)(port | 0x80), (byte)((port >> 7) | 0x80), (byte)(port >> 14), .. Field(4, "tcp"u8)];
        var message = Field(2, [0x08, 0x01,
            .. Field(2, [.. Field(1, origin), 0x11, .. BitConverter.GetBytes((long)port)])]);
        return [.. BitConverter.GetBytes(message.Length), .. message];
    }

    static byte[] Field(int number, ReadOnlySpan<byte> bytes) =>
        [(byte)((number << 3) | 2), (byte)bytes.Length, .. bytes];
}
