using System.Net;
using System.Net.Sockets;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Tests.Repository;

public sealed class PortRangeTests
{
    /// <summary>Both ranges begin at the same port, like two test processes when one overtakes the other.</summary>
    [Fact]
    public void Two_users_of_a_range_never_get_the_same_port()
    {
        using PortRange one = new(10_000, 10_000), other = new(10_000, 10_000);

        List<int?> ports = [.. Enumerable.Range(0, 300).Select(turn => (turn % 2 == 0 ? one : other).InARow(1))];

        ports.ShouldAllBe(port => port != null);
        ports.ShouldBeUnique();
    }

    [Fact]
    public void A_port_is_free_until_its_node_listens()
    {
        var port = FreePort.Next();
        PortRange.IsFree(port).ShouldBeTrue();

        using var node = new TcpListener(IPAddress.Loopback, port);
        node.Start();

        PortRange.IsFree(port).ShouldBeFalse();
    }
}
