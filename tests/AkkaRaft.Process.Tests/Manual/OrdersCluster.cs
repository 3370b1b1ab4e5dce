using System.Text.RegularExpressions;

namespace AkkaRaft.Process.Tests.Manual;

public sealed record Book(string Seat) : IRaftCommand<int>;

public sealed class Bookings : TableStateMachine
{
    public Bookings()
    {
        var bookings = Table<string, bool>("bookings");
        Command((Book book) =>
        {
            bookings[book.Seat] = true;
            return bookings.Count;
        });
    }
}

/// <summary>The cluster that the operators' pages assume, in this process. 10.0.0.N is a loopback port.</summary>
internal sealed partial class OrdersCluster : IAsyncDisposable
{
    readonly Dictionary<int, (ActorSystem System, RaftGroup Group)> _nodes = [];
    readonly int _port = FreePorts.InARow(9);
    readonly string _folder;

    public OrdersCluster(string folder)
    {
        _folder = folder;
        File.WriteAllText(Path.Combine(folder, "orders.conf"), Localized(RepositoryRoot.Read("hocon", "client.conf"), 0)
            .Replace("10.0.0.9", "127.0.0.1").Replace("0.0.0.0", "127.0.0.1"));
    }

    public RaftGroup this[int node] => _nodes[node].Group;

    public string DataOf(int node) => Localized("/var/lib/orders/raft", node);

    public void Start(int node, int? host = null, string more = "")
    {
        var system = ActorSystem.Create("orders", ConfigurationFactory.ParseString(Localized($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_port + (host ?? node)}} }
            akka.raft {
              cluster-id = orders
              node-id = "{{node}}"
              members = ["1=10.0.0.1:4051", "2=10.0.0.2:4051", "3=10.0.0.3:4051"]
              data-dir = "/var/lib/orders/raft"
              election-timeout-min = 1500ms
              election-timeout-max = 3s
              {{more}}
            }
            """, node)).WithFallback(Raft.RemotingConfig()));
        _nodes[node] = (system, Raft.Get(system).Start(Props.Create<Bookings>(), RaftSettings.Create(system)));
    }

    public void Join(int node, int? host = null) => Start(node, host, "join = on");

    public async Task Stop(params int[] nodes)
    {
        foreach (var node in nodes)
        {
            if (_nodes.Remove(node, out var stopped)) await stopped.System.Terminate();
        }
    }

    /// <summary>Returns the number of bookings, when this node has applied and stored the new one.</summary>
    public async Task<int> Book(int node, string seat)
    {
        var booked = await this[node].Client.ProposeDetailed(new Book(seat), ClusterTest.Patience);
        await Eventually.Holds("the node has it", async () => await this[node].GetStatus(ClusterTest.Patience)
            is var status && status.AppliedIndex >= booked.Index && status.DurableIndex >= booked.Index);
        return booked.Value;
    }

    /// <summary>Runs a command on the machine of a node, and returns its output.</summary>
    public async Task<string> Type(string command, int node = 1)
    {
        // On a busy machine the tool's timeouts can expire. The manual says which commands are safe to retry.
        var onlyReads = command.Split(' ')[1] is "status" or "explain" or "verify";
        var (exitCode, output) = await Eventually.Holds(command, () => Bash.Run(_folder, Localized(command, node)),
            run => run.ExitCode is 0 || (run.ExitCode is not (3 or 4) && !onlyReads), 2 * ClusterTest.Patience);
        exitCode.ShouldBe(0, $"{command}\n{output}");
        return output;
    }

    public async Task<string> Type(string[] commands, int node = 1)
    {
        var output = "";
        foreach (var command in commands) output += await Type(command, node);
        return output;
    }

    public async ValueTask DisposeAsync() => await Stop([.. _nodes.Keys]);

    string Localized(string text, int node) => Address()
        .Replace(text, address => $"127.0.0.1:{_port + (address.Groups["host"].Value[0] - '0')}")
        .Replace("/var/lib/orders", $"{_folder}/machine-{node}");

    [GeneratedRegex(@"10\.0\.0\.(?<host>\d):4051")]
    private static partial Regex Address();
}
