namespace AkkaRaft.Hosting.Tests.Groups;

/// <summary>The three ways to reach a group have the same operations.</summary>
public sealed class ClientInterfaceTests : HostedTest
{
    static readonly TimeSpan Patience = HostedApp.Patience;

    [Theory, InlineData(nameof(RaftClient)), InlineData(nameof(RaftGroup)), InlineData("injected")]
    public async Task Each_overload_reaches_the_group(string kind)
    {
        var injected = await Start();
        IRaftClient raft = kind switch
        {
            nameof(RaftClient) => await injected.GetClient(),
            nameof(RaftGroup) => await injected.GetGroup(),
            _ => injected,
        };

        await raft.Propose((object)new Plus(1), Patience);
        (await raft.Propose(new Plus(1), Patience)).ShouldBe(2);
        (await raft.Propose<long>((object)new Plus(1), Patience)).ShouldBe(3);
        var written = await raft.ProposeDetailed(new Plus(1), Patience);

        var local = new ReadOptions { Consistency = ReadConsistency.Local, MinIndex = written.Index };
        (await raft.Query(new Total(), timeout: Patience)).ShouldBe(4);
        (await raft.Query(new Total(), local, Patience)).ShouldBe(4);
        (await raft.Query<long>((object)new Total(), ReadConsistency.Local, Patience)).ShouldBe(4);
        (await raft.QueryDetailed(new Total(), timeout: Patience)).Value.ShouldBe(4);
        (await raft.QueryDetailed(new Total(), local, Patience)).Value.ShouldBe(4);
        (await raft.QueryDetailed<long>((object)new Total(), timeout: Patience)).Value.ShouldBe(4);
        (await raft.Changes<long>("totals").FirstAsync()).Value.ShouldBe(1);
        (await raft.GetClient()).ShouldBe(await injected.GetClient());
    }

    [Fact]
    public async Task A_typed_command_has_its_result_whatever_the_type_of_the_variable()
    {
        var injected = await Start();
        var group = await injected.GetGroup();

        (await group.Propose(new Plus(1), Patience)).ShouldBe(1);
        (await group.Client.Propose(new Plus(1), Patience)).ShouldBe(2);
        (await Application.OnlyHostingImported.AddAndRead(injected, 1)).ShouldBe(3 + 3);
    }

    async Task<IRaft<Sum>> Start() =>
        (await App.Start(akka => akka.WithRaft<Sum>(App.Alone()))).Services.GetRequiredService<IRaft<Sum>>();

    public sealed record Plus(long Amount) : IRaftCommand<long>;

    public sealed record Total : IRaftQuery<long>;

    public sealed class Sum : TransactionalStateMachine
    {
        public Sum()
        {
            var (total, totals) = (Cell<long>("total"), ChangeFeed<long>("totals"));
            Command((Plus plus) =>
            {
                totals.Publish(total.Value += plus.Amount);
                return total.Value;
            });
            Query((Total _) => total.Value);
        }
    }
}
