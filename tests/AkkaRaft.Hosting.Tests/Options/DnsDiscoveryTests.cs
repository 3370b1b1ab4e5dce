using Akka.Discovery;
using Akka.Hosting;
using AkkaRaft.Hosting.Tests.Groups;

namespace AkkaRaft.Hosting.Tests.Options;

public sealed class DnsDiscoveryTests : HostedTest
{
    /// <summary>Without either, the DNS method asks for A records, which have no port.</summary>
    [Fact]
    public async Task A_lookup_names_port_and_protocol_as_an_SRV_query_needs()
    {
        var host = await App.Start(akka => akka.AddHocon($"""
            akka.discovery.method = recorded
            akka.discovery.recorded.class = "{typeof(Recorded).AssemblyQualifiedName}"
            """, HoconAddMode.Append).WithRaftClient<Tally>(options =>
            (options.ClusterId, options.Discovery, options.Host, options.Port) = ("story", "tally", "127.0.0.1", 0)));

        _ = host.Services.GetRequiredService<IRaft<Tally>>().Propose(new Increase(1), HostedApp.Patience);

        var lookup = await Recorded.First.Task.WaitAsync(HostedApp.Patience);
        $"_{lookup.PortName}._{lookup.Protocol}.{lookup.ServiceName}".ShouldBe("_raft._tcp.tally");
    }

    public sealed class Recorded : ServiceDiscovery
    {
        public static TaskCompletionSource<Lookup> First { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout)
        {
            First.TrySetResult(lookup);
            return Task.FromResult(new Resolved(lookup.ServiceName));
        }
    }
}
