using System.Diagnostics.Metrics;
using AkkaRaft.Metrics;
using AkkaRaft.Node;

namespace AkkaRaft.Tests.Node;

public sealed class FailoverRehearsalTests
{
    int _reported;

    [Fact]
    public async Task It_elects_a_second_leader_and_reports_no_metric()
    {
        var meter = RaftMeter.Events.Commits.Meter;
        using var meters = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter == meter) listener.EnableMeasurementEvents(instrument);
            },
        };
        meters.SetMeasurementEventCallback<long>((_, _, tags, _) => Count(tags));
        meters.SetMeasurementEventCallback<double>((_, _, tags, _) => Count(tags));
        meters.Start();

        var (first, next) = await FailoverRehearsal.Run();

        next.ShouldNotBe(first);
        _reported.ShouldBe(0);
    }

    [Theory]
    [InlineData("", false, 15), InlineData("", true, null)]
    [InlineData("rehearse-after = off", false, null), InlineData("rehearse-after = auto", false, 15)]
    [InlineData("rehearse-after = Off", false, null), InlineData("rehearse-after = AUTO", false, 15)]
    [InlineData("rehearse-after = 15s", true, 15), InlineData("rehearse-after = 1h", false, 3600)]
    [InlineData("members = [\"1=a:1\"], rehearse-after = 1s", false, null)]
    public async Task It_is_off_under_a_TestKit_unless_a_time_is_set(string hocon, bool isTest, int? seconds)
    {
        var system = ActorSystem.Create("rehearsing",
            ConfigurationFactory.ParseString($"akka.raft {{ {hocon} }}").WithFallback(Raft.DefaultConfig()));
        using var kit = isTest ? new Akka.TestKit.Xunit2.TestKit(system) : null;

        var delay = FailoverRehearsal.DelayOf(system, RaftSettings.Create(system));

        await system.Terminate();
        (delay?.TotalSeconds).ShouldBe(seconds);
    }

    [Theory]
    [InlineData("on", "it must be auto, off or a time"), InlineData("-1ms", "it must be auto, off or a time")]
    [InlineData("0s", "it must be more than 0"), InlineData("2d", "it must be more than 0")]
    public void Another_delay_is_refused(string value, string error) =>
        RaftSettings.Create(ConfigurationFactory.ParseString($"rehearse-after = {value}")).Errors()
            .Where(line => line.StartsWith("akka.raft.rehearse-after = ", StringComparison.Ordinal))
            .ShouldHaveSingleItem().ShouldContain(error);

    void Count(ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        Interlocked.Add(ref _reported, tags.ToArray().Count(tag => Equals(tag.Value, RaftMeter.Unreported.Value)));
}
