using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Benchmarks.Contenders.Libraries;

internal sealed class ValueServer : IDisposable
{
    readonly TcpListener _listener;
    readonly IReplica _node;

    public ValueServer(int port, IReplica node)
    {
        _node = node;
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        _ = Accept();
    }

    public void Dispose() => _listener.Dispose();

    async Task Accept()
    {
        try
        {
            while (true) _ = Serve(new FrameConnection(await _listener.AcceptSocketAsync()));
        }
        catch (Exception problem) when (problem is SocketException or ObjectDisposedException)
        {
        }
    }

    async Task Serve(FrameConnection connection)
    {
        using (connection)
        {
            await connection.Receive((id, kind, body) =>
            {
                switch ((ValueRequest)kind)
                {
                    case ValueRequest.Write:
                        _ = Write(connection, id, body.ToArray());
                        break;
                    case ValueRequest.Read:
                        _ = Read(connection, id, BinaryPrimitives.ReadInt32LittleEndian(body));
                        break;
                    default:
                        _ = Status(connection, id);
                        break;
                }
            });
        }
    }

    async Task Write(FrameConnection connection, int id, byte[] command)
    {
        var answer = ValueAnswer.NotDone;
        try
        {
            await _node.Replicate(command).ConfigureAwait(false);
            answer = ValueAnswer.Done;
        }
        catch (Exception problem)
        {
            Note(problem);
        }

        connection.Send(id, (byte)answer, []);
    }

    async Task Read(FrameConnection connection, int id, int key)
    {
        try
        {
            await _node.ReadBarrier().ConfigureAwait(false);
            connection.Send(id, (byte)ValueAnswer.Done, _node.Values[key]);
        }
        catch (Exception problem)
        {
            Note(problem);
            connection.Send(id, (byte)ValueAnswer.NotDone, []);
        }
    }

    async Task Status(FrameConnection connection, int id)
    {
        var standing = await _node.Standing();
        connection.Send(id, (byte)ValueAnswer.Done, [(byte)standing]);
    }

    void Note(Exception problem)
    {
        if (!_node.IsRefusal(problem)) Console.Error.WriteLine(problem);
    }
}
