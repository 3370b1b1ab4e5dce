using System.Diagnostics;
using Akka.Coordination;
using AkkaRaft.Coordination.AkkaLeases;
using AkkaRaft.Coordination.Machine;
using AkkaRaft.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Coordination.Tests;

/// <summary>It has a group of its own, so that it can count the entries.</summary>
public sealed class LeaseWaitTests(CoordinationHost host) : IClassFixture<CoordinationHost>
{
    [Fact, Slow]
    public async Task A_wait_for_a_dead_owner_does_not_write_an_entry_for_each_poll()
    {
        var group = await host.Services.GetRequiredService<IRaft<CoordinationMachine>>().GetGroup();
        var dead = await host.Client.Propose(new GrantLease(TimeSpan.FromSeconds(5)));
        await host.Client.Propose(new ClaimLock(dead, 1, "dead", "killed", Waits: false));
        var settings = LeaseSettings.Create(ConfigurationFactory.ParseString(
            "heartbeat-timeout = 1m, heartbeat-interval = 1s, lease-operation-timeout = 1m"), "dead", "next");
        using var locks = host.NewLocks();
        var (before, clock) = ((await group.GetStatus()).AppliedIndex, Stopwatch.StartNew());

        await using var held = await new LeaseWait(locks, settings).Run(CancellationToken.None);

        // A grant, two claims and the expiry; on a slow machine also renewals. There are four polls a second.
        held.ShouldNotBeNull();
        ((await group.GetStatus()).AppliedIndex - before).ShouldBeLessThan(6 + (long)clock.Elapsed.TotalSeconds);
    }
}
