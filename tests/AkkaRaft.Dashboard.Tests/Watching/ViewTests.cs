using System.Text.Json;
using AkkaRaft.Dashboard.Watching;

namespace AkkaRaft.Dashboard.Tests.Watching;

public sealed class ViewTests
{
    static readonly DateTimeOffset s_start = DateTimeOffset.UnixEpoch;

    [Fact]
    public void A_viewer_with_the_previous_view_gets_only_the_delta()
    {
        var first = new View(null, s_start, [Group("a", seconds: 3, "x"), Group("b", seconds: 3, "x")]);

        var second = new View(first, s_start, [Group("a", seconds: 4, "x"), Group("b", seconds: 4, "x", "y"),
            Group("c", seconds: 4, "x")]);

        second.Follows(first).ShouldBeTrue();
        Said(second.Delta).ShouldBe(["a:  / 4", "b: x y / 4", "c: x / 1 2 3 4"]);
        Said(second.Full).ShouldBe(["a: x / 1 2 3 4", "b: x y / 1 2 3 4", "c: x / 1 2 3 4"]);
    }

    [Fact]
    public void A_viewer_that_missed_a_view_needs_the_full_one()
    {
        var first = new View(null, s_start, []);
        var third = new View(new View(first, s_start, []), s_start, []);

        (first.Follows(null), third.Follows(first), third.Follows(null)).ShouldBe((false, false, false));
    }

    static GroupData Group(string name, int seconds, params string[] events) => new(name, name, name)
    {
        Events = [.. events.Select(text => new EventData(s_start.UtcDateTime, "1", "node", text))],
        Traffic = [.. Enumerable.Range(1, seconds).Select(second =>
            new TrafficData(s_start.AddSeconds(second).UtcDateTime, second, null, null, 0, 0))],
    };

    static IEnumerable<string> Said(byte[] json) =>
        JsonSerializer.Deserialize<GroupData[]>(json, JsonSerializerOptions.Web)!
        .Select(group => $"{group.Id}: {string.Join(' ', group.Events?.Select(one => one.Text) ?? [])} / "
            + string.Join(' ', group.Traffic.Select(point => point.WritesPerSecond)));
}
