namespace AkkaRaft.Tests.Groups;

/// <summary>Long queries on their real threads, which the tests hold at a gate.</summary>
public sealed class LongQueryThreadTests : IDisposable
{
    const int Accounts = 2000;

    static readonly TimeSpan Patience = DeployedGroup.Patience;

    readonly SemaphoreSlim _entered = new(0);
    readonly SemaphoreSlim _gate = new(0);

    public void Dispose()
    {
        _gate.Dispose();
        _entered.Dispose();
    }

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task A_scan_keeps_its_rows_while_they_are_rewritten_flushed_and_cleared(string store)
    {
        await using var group = await Start($"akka.raft.table-store = {store}", accounts =>
        {
            using var begun = accounts.Values.GetEnumerator();
            var sum = begun.MoveNext() ? begun.Current.Balance : 0;
            Wait();
            while (begun.MoveNext()) sum += begun.Current.Balance;
            return sum + Enumerable.Range(0, Accounts).AsParallel().Sum(id => accounts[id].Balance);
        });
        await group.Client.Backup(group.Cluster.FileNamed("first"));
        await group.Client.Propose(new SetAll(1, Count: 10));
        var report = group.Client.Query(new Total());
        (await _entered.WaitAsync(Patience)).ShouldBeTrue();

        foreach (var balance in (int[])[2, 3, 4, 0, 5, 6, 7])
        {
            await group.Client.Propose(new SetAll(balance));
            await group.Client.Backup(group.Cluster.FileNamed($"flush-{balance}"));
        }

        _gate.Release();
        (await report).ShouldBe(2 * Accounts);
    }

    [Fact, Slow]
    public async Task A_query_in_its_callers_node_goes_to_the_leader_when_that_node_stops()
    {
        await using var group = new DeployedGroup(3);
        var waits = false;
        for (var node = 1; node <= 3; node++) await group.Deploy(node, () => new Books(Report, null));
        var own = group.Cluster.Groups[1];
        await Eventually.Holds("an answer of node 1", () => own.QueryDetailed(new Total(), ReadOptions.Default),
            answer => answer.Answerer == own.Settings.NodeId, Patience);
        Volatile.Write(ref waits, true);
        var report = own.Query(new Total());
        (await _entered.WaitAsync(Patience)).ShouldBeTrue();

        Volatile.Write(ref waits, false);
        await own.Stop();
        _gate.Release();

        (await report).ShouldBe(7);

        long Report(Table<int, Account> accounts)
        {
            if (Volatile.Read(ref waits)) Wait();
            return 7;
        }
    }

    [Fact]
    public async Task A_long_query_does_not_see_the_objects_of_a_running_command()
    {
        using var hasRead = new SemaphoreSlim(0);
        await using var group = await Start("", accounts =>
        {
            Wait();
            var balance = accounts[0].Balance;
            hasRead.Release();
            return balance;
        }, inCommand: accounts =>
        {
            accounts[0].Balance = 99;
            _gate.Release();
            hasRead.Wait(Patience);
            hasRead.Release();
        });
        var report = group.Client.Query(new Total());
        (await _entered.WaitAsync(Patience)).ShouldBeTrue();

        await group.Client.Propose(new Meddle());

        (await report).ShouldBe(1);
    }

    [Fact, Slow]
    public async Task A_query_past_its_deadline_fails_alone_and_its_scan_ends_at_the_next_row()
    {
        var ended = new TaskCompletionSource<Exception?>();
        await using var group = await Start("akka.raft.stall-timeout = 2s", accounts =>
        {
            using var begun = accounts.Keys.GetEnumerator();
            begun.MoveNext();
            if (ended.Task.IsCompleted) return accounts.Count;
            Wait();
            ended.SetResult(Record.Exception(() => begun.MoveNext()));
            return 0;
        });

        await Should.ThrowAsync<RaftException>(group.Client.Query(new Total(), timeout: TimeSpan.FromSeconds(3)));

        await group.Client.Propose(new SetAll(2));
        await Eventually.Holds("health names the thread", Trouble,
            trouble => $"{trouble}".Contains("Total has not returned", StringComparison.Ordinal), Patience);
        _gate.Release();
        (await ended.Task.WaitAsync(Patience)).ShouldNotBeNull().Message.ShouldContain("LongQuery had ended");
        (await group.Client.Query(new Total())).ShouldBe(Accounts);
        await Eventually.Holds("the node recovers", Trouble, trouble => trouble is null, Patience);

        async Task<string?> Trouble() => (await group.Cluster.Groups[1].GetStatus()).Machine.Trouble;
    }

    static async Task<DeployedGroup> Start(string settings, Func<Table<int, Account>, long> report,
        Action<Table<int, Account>>? inCommand = null)
    {
        var group = new DeployedGroup(1, settings);
        await group.Deploy(1, () => new Books(report, inCommand));
        await group.Client.Propose(new SetAll(1));
        return group;
    }

    void Wait()
    {
        _entered.Release();
        _gate.Wait(Patience);
    }

    /// <summary>A balance of 0 clears the table.</summary>
    public sealed record SetAll(long Balance, int Count = Accounts);

    public sealed record Meddle;

    public sealed record Total : IRaftQuery<long>;

    public sealed record Account(int Id)
    {
        public long Balance { get; set; }
    }

    sealed class Books : TransactionalStateMachine
    {
        public Books(Func<Table<int, Account>, long> report, Action<Table<int, Account>>? inCommand)
        {
            var accounts = Table("accounts", (Account account) => account.Id);
            Command((SetAll set) =>
            {
                for (var id = 0; id < set.Count; id++) accounts[id] = new Account(id) { Balance = set.Balance };
                if (set.Balance == 0) accounts.Clear();
            });
            Command((Meddle _) => inCommand?.Invoke(accounts));
            LongQuery((Total _) => report(accounts));
        }
    }
}
