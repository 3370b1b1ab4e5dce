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

    void Count(ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        Interlocked.Add(ref _reported, tags.ToArray().Count(tag => Equals(tag.Value, RaftMeter.Unreported.Value)));
}
