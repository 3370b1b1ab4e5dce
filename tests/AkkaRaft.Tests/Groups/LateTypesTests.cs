namespace AkkaRaft.Tests.Groups;

public sealed class LateTypesTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact, Slow]
    public async Task A_query_in_the_leaders_process_does_not_change_what_the_group_takes()
    {
        await using var cluster = new LocalCluster(3);
        var any = await cluster.StartAll<Fleet>();
        await any.Propose(new Park(new Vehicle()), Patience);
        foreach (var group in cluster.Groups.Values)
        {
            var wrongType = await Should.ThrowAsync<ResultUnavailableException>(
                () => group.Query<Truck>(new Parked(), timeout: Patience));
            wrongType.IsQuery.ShouldBeTrue();
        }

        await Should.ThrowAsync<CommandFailedException>(() => any.Propose(new ParkTruck(), Patience));
        var refusal = await Should.ThrowAsync<CommandRejectedException>(
            () => any.Propose(new Park(new Truck(3)), Patience));

        refusal.Message.ShouldContain(nameof(Truck));
        (await any.Query<Vehicle>(new Parked(), timeout: Patience)).ShouldBe(new Vehicle());
    }

    public record Vehicle;

    public sealed record Truck(int Axles) : Vehicle;

    public sealed record Park(Vehicle Vehicle);

    public sealed record ParkTruck;

    public sealed record Parked;

    public sealed class Fleet : TableStateMachine
    {
        public Fleet()
        {
            var parked = Cell<Vehicle>("parked");
            Command((Park park) => { parked.Value = park.Vehicle; });
            Command((ParkTruck _) => { parked.Value = new Truck(2); });
            Query((Parked _) => parked.Value);
        }
    }
}
