namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>A local time would come back in UTC, which C# compares as another time.</summary>
[Collection(LocalZone.Users)]
public sealed class LocalTimeTests
{
    static readonly DateTime Midnight = new(2030, 1, 2, 0, 0, 0, DateTimeKind.Local);

    // In winter, London's time equals UTC. A program must not begin to fail in spring.
    [TheoryWith(Needs.Linux)]
    [InlineData("Asia/Tokyo")]
    [InlineData("Europe/London")]
    public void A_row_with_a_local_time_fails_its_command_and_names_the_member(string name)
    {
        using var zone = new LocalZone(name);

        Should.Throw<CommandFailedException>(() => Keepers.Stored(new Offer(Midnight))).Message
            .ShouldMatch(@"Offer\.Day .*ToUniversalTime\(\).*DateOnly.*DateTimeOffset");
        Should.Throw<CommandFailedException>(() => Keepers.Stored(new Season([(1, Midnight)]))).Message
            .ShouldContain("Season.Days");
    }

    [FactWith(Needs.Linux)]
    public void Keys_requests_results_and_answers_refuse_it_too()
    {
        using var zone = new LocalZone("Asia/Tokyo");
        using var tester = new MachineTester<Keeper<Offer>>();

        Should.Throw<CommandFailedException>(() => tester.Do(keeper => keeper.Days[(1, Midnight)] = 1))
            .Message.ShouldMatch("\"days\".*local DateTime");
        Should.Throw<CommandFailedException>(() => tester.Do(keeper => keeper.Days.Add((1, Midnight), 1)));
        Should.Throw<CommandRejectedException>(() => tester.Apply(new Save<Offer>(new(Midnight))))
            .Message.ShouldContain("Offer.Day");
        tester.Machine.Next = () => new Offer(Midnight);
        Should.Throw<CommandFailedException>(() => tester.Apply(new Work())).Message.ShouldContain("Offer.Day");
        Should.Throw<QueryFailedException>(() => tester.Query(new Peek())).Message.ShouldContain("Offer.Day");
    }

    [FactWith(Needs.Linux)]
    public void In_a_process_that_runs_in_utc_it_comes_back_equal()
    {
        using var zone = new LocalZone("Etc/UTC");

        Keepers.Stored(new Offer(Midnight)).ShouldBe(new Offer(Midnight));
    }

    // Another replica may have another time zone, or run release 0.6.
    [TheoryWith(Needs.Linux)]
    [InlineData("Asia/Tokyo", Formats.Integrity, true)]
    [InlineData("Etc/UTC", Formats.SafeDefaults, false)]
    public void A_deterministic_machine_decides_by_the_format_alone(string name, int format, bool isStored)
    {
        using var zone = new LocalZone(name);

        Replicated.Stores(() => new Offer(Midnight), format).ShouldBe(isStored);
    }

    sealed record Offer(DateTime Day);

    sealed record Season(List<(int Number, DateTime? Day)> Days);
}
