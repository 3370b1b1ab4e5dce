using AkkaRaft.Coordination.Machine;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Coordination.Tests;

/// <summary>A jump of the owner's clock stands for an outage: its lease is lost without a renewal.</summary>
public sealed class RegistrationTests(CoordinationHost host) : IClassFixture<CoordinationHost>
{
    static readonly TimeSpan Duration = TimeSpan.FromHours(1);

    readonly FakeTimeProvider _time = new();
    readonly HostTests.Lines _log = new();

    KeyValueStore Keys => field ??= new(host.Client, new CoordinationOptions { TimeProvider = _time, Logger = _log });

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_key_comes_back_after_each_outage_until_it_is_disposed(bool hasExpired)
    {
        var registration = await Keys.Register("worker", "address", Duration);
        for (var outage = 0; outage < 2; outage++)
        {
            var before = (await Keys.Get("worker")).ShouldNotBeNull();
            if (hasExpired) await host.Client.Propose(new EndLease(before.Lease));

            _time.Advance(Duration);

            var after = await Eventually.Holds("the key", () => Keys.Get("worker"), now => now?.Lease > before.Lease);
            (after!.Text, after.CreatedRevision != before.CreatedRevision).ShouldBe(("address", hasExpired));
        }

        await registration.DisposeAsync();
        (await Keys.Get("worker")).ShouldBeNull();
    }

    [Fact]
    public async Task A_successors_value_is_kept_for_as_long_as_it_exists()
    {
        await using var registration = await Keys.Register("shared", "old", Duration);
        await Keys.Put("shared", "successor");

        // A second lost lease was granted by a restore, and a third shows that this restore has ended.
        await Outages(() => Task.FromResult(_log.All.Count(line => line.Contains("could not be renewed")) >= 3));
        (await Keys.Get("shared")).ShouldNotBeNull().Text.ShouldBe("successor");

        await Keys.Delete("shared");
        await Outages(async () => await Keys.Get("shared") is { Text: "old" });
    }

    Task Outages(Func<Task<bool>> until) => Eventually.Holds("the end of the outages", async () =>
    {
        _time.Advance(Duration);
        // These take longer than a grant, which the next jump would spoil.
        for (var write = 0; write < 4; write++) await Keys.Put("other", "");
        return await until();
    });
}
