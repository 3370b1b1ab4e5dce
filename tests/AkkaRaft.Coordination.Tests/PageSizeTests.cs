using Akka.Hosting;
using AkkaRaft.Coordination.Machine;
using AkkaRaft.TestKit;

namespace AkkaRaft.Coordination.Tests;

public sealed class PageSizeTests(PageSizeTests.SmallAnswers host) : IClassFixture<PageSizeTests.SmallAnswers>
{
    readonly Random _random = new(1);

    [Fact]
    public async Task Every_page_of_keys_fits_into_an_answer()
    {
        var keys = new KeyValueStore(host.Client);
        int[] sizes = [20_000, 65_000, 20_000, 20_000, 20_000, 20_000];
        foreach (var (place, size) in sizes.Index()) await keys.Put($"{place}", Noise(size));

        List<int> seen = [];
        for (var from = ""; from is not null;)
        {
            var page = await keys.Prefix("", from);
            seen.AddRange(page.Entries.Select(entry => entry.Value.Length));
            from = page.Next;
        }

        seen.ShouldBe(sizes);
    }

    [Fact]
    public async Task Every_page_of_holders_fits_into_an_answer()
    {
        using var locks = host.NewLocks();
        var names = Enumerable.Range(0, 150).Select(_ => Convert.ToBase64String(Noise(750))).ToList();
        await Task.WhenAll(names.Select(name => locks.Acquire(name)));

        (await locks.ListHolders().Select(holder => holder.Name).ToListAsync())
            .ShouldBe(names.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_page_counts_the_escapes_of_its_keys()
    {
        using var machine = new MachineTester<CoordinationMachine>
            { Limits = RaftSettings.Default.WithMaxPayloadSize(4 << 20) };
        for (var key = 0; key < 900; key++) machine.Apply(PutKey.Command($"{key}".PadRight(1024, '\x01'), []));

        var page = machine.Query(new GetKeys("", "", null, 1000));

        System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(page).Length.ShouldBeInRange(3 << 20, 4 << 20);
        page.Next.ShouldNotBeNull();
    }

    byte[] Noise(int size)
    {
        var bytes = new byte[size];
        _random.NextBytes(bytes);
        return bytes;
    }

    /// <summary>As a group without a host is by default.</summary>
    public sealed class SmallAnswers : CoordinationHost
    {
        protected override void Configure(AkkaConfigurationBuilder akka) =>
            akka.WithRaftCoordination(options => options.MaxPayloadSize = 0);
    }
}
