using System.Net;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class UnreadableRowHealthTests
{
    [Fact, Slow]
    public async Task A_node_is_degraded_but_ready_while_it_cannot_read_a_converted_key()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddRaft();
        builder.Services.AddAkka("bans", akka => akka.WithRaft<Bans>(_ => { }));
        builder.Services.UseInMemoryRaft();
        using var host = builder.Build();
        await host.StartAsync();
        var bans = host.Services.GetRequiredService<IRaft<Bans>>();

        await bans.Propose(new Toggle("192.0.2.1"), TimeSpan.FromMinutes(1));

        await Should.ThrowAsync<CommandFailedException>(bans.Propose(new Toggle("192.0.2.2"), TimeSpan.FromMinutes(1)));
        (await Becomes("state", HealthStatus.Degraded)).Entries.Values.Single().Description.ShouldNotBeNull()
            .ShouldNotContain("192.0.2.1");
        (await (await bans.GetGroup()).GetStatus()).Machine.Trouble.ShouldNotBeNull()
            .ShouldContain("In \"bans\", at key \"192.0.2.1\": No address.");
        await Becomes("ready", HealthStatus.Healthy);
        await bans.Propose(new Toggle("192.0.2.1"), TimeSpan.FromMinutes(1));
        await Becomes("state", HealthStatus.Healthy);
        await host.StopAsync();

        Task<HealthReport> Becomes(string tag, HealthStatus status) => Eventually.Holds($"{tag} is {status}",
            () => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(it => it.Tags.Contains(tag)),
            report => report.Status == status);
    }

    public sealed record Toggle(string Address);

    public sealed class Bans : TransactionalStateMachine
    {
        public Bans()
        {
            PayloadTypes.Get(Context.System).Register<OneWayConverter>();
            var bans = Table<IPAddress, bool>("bans");
            Command((Toggle c) =>
                IPAddress.Parse(c.Address) is var key && (bans.Remove(key) || bans.TryAdd(key, true)));
        }
    }

    /// <summary>Reads only once, for the check when the first key is written.</summary>
    sealed class OneWayConverter : IPayloadConverter<IPAddress, string>
    {
        int _reads;

        public string ToStored(IPAddress value) => value.ToString();

        public IPAddress FromStored(string stored) =>
            Interlocked.Increment(ref _reads) == 1 ? IPAddress.Parse(stored) : throw new FormatException("No address.");
    }
}
