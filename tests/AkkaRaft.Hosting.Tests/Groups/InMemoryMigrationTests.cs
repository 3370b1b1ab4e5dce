namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class InMemoryMigrationTests : HostedTest
{
    [Fact]
    public async Task The_steps_run_before_the_first_request()
    {
        var host = await App.Start(akka => akka.WithRaft<Seeded>(_ => { }), all => all.Services.UseInMemoryRaft());

        (await host.Services.GetRequiredService<IRaft<Seeded>>().Propose<long>(new Increase(1), HostedApp.Patience))
            .ShouldBe(101);
    }

    public sealed class Seeded : TransactionalStateMachine
    {
        public Seeded()
        {
            var count = Cell<long>("count");
            Migration(2, () => count.Value = 100);
            Command((Increase increase) => count.Value += increase.By);
        }
    }
}
