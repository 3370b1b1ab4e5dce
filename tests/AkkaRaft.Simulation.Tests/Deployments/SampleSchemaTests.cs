namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>The samples keep their schema files, as an application would.</summary>
public sealed class SampleSchemaTests
{
    [Fact]
    public void Orders() => Verify<Samples.Orders.OrderBook>("Orders");

    [Fact]
    public void Tickets() => Verify<Samples.Tickets.BoxOffice>("Tickets");

    [Fact]
    public void Accounts() => Verify<Samples.AccountTests.Account>("AccountTests");

    static void Verify<T>(string sample) where T : RaftStateMachine
    {
        using var tester = new MachineTester<T>();

        Should.NotThrow(() => tester.VerifySchema(RepositoryRoot.PathOf("samples", sample, "schema.txt")));
    }
}
