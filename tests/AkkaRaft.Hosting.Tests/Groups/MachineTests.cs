using System.Collections.Concurrent;
using Akka.Hosting;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class MachineTests : HostedTest
{
    /// <summary>A machine that was used again would add all commands to its old state.</summary>
    [Fact]
    public async Task Dependency_injection_creates_a_new_state_machine_after_each_restart()
    {
        using var disk = new FaultyDisk();
        var alone = App.Alone();
        var host = await App.Start(
            akka => akka.AddHocon(disk.Config, HoconAddMode.Append).WithRaft<Listed>(options =>
            {
                alone(options);
                options.JournalPluginId = FaultyDisk.PluginId;
            }),
            builder => builder.Services.AddSingleton<MachineList>());
        var raft = host.Services.GetRequiredService<IRaft<Listed>>();
        (await raft.Propose<long>(new Increase(3), HostedApp.Patience)).ShouldBe(3);

        disk.HoldsWrites = true;
        var second = raft.Propose<long>(new Increase(4), HostedApp.Patience);
        var write = disk.NextWrite();
        disk.HoldsWrites = false;
        write.Fail("the disk has gone");

        (await second).ShouldBe(7);
        var made = host.Services.GetRequiredService<MachineList>().Made;
        made.Count.ShouldBe(2);
        made.Distinct().Count().ShouldBe(2);
    }

    internal sealed class MachineList
    {
        public ConcurrentQueue<object> Made { get; } = new();
    }

    internal sealed class Listed : RaftStateMachine
    {
        long _value;

        public Listed(MachineList list)
        {
            list.Made.Enqueue(this);
            Command<Increase>(increase => _value += increase.By);
        }
    }
}
