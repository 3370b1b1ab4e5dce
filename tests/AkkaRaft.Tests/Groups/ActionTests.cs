using System.Collections.Concurrent;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace AkkaRaft.Tests.Groups.Acting;

public sealed record Sell(string Seat) : IRaftCommand<bool>;

public sealed record Sold(string Seat);

public sealed record AllSold : IRaftQuery<SoldSeats>;

public sealed record SoldSeats(string[] Seats, ChangePosition Position);

public sealed class Sales : TransactionalStateMachine
{
    public Sales()
    {
        var seats = Table<string, bool>("seats");
        var sales = ChangeFeed<Sold>("sales");
        Command((Sell c) =>
        {
            if (!seats.TryAdd(c.Seat, true)) return false;
            sales.Publish(new Sold(c.Seat));
            return true;
        });
        Query((AllSold _) => new SoldSeats([.. seats.Keys], FeedPosition));
    }
}

public sealed record Mail(string To, string Text);

public sealed record Receipt(string Text);

public sealed record Later(TimeSpan Delay, string Text, bool IsHeld = true);

/// <summary>Publishes the text of each result, timer and failure.</summary>
public sealed class Mailer : TableStateMachine
{
    public Mailer()
    {
        var log = ChangeFeed<string>("log");
        var mails = Outbox<Mail>((mail, error) => log.Publish($"{mail.Text} failed: {error}"));
        Command((Mail mail) => mails.Send(mail, mail.To));
        Command((Later later) => After(later.Delay, later.Text, new Receipt(later.Text), later.IsHeld));
        Command((Receipt receipt) => log.Publish(receipt.Text));
    }
}

/// <summary>Timers, outbox and feeds on real nodes. It also runs the examples of docs/change-feeds.md.</summary>
public sealed class ActionTests : IDisposable
{
    const string Patient = "akka.raft.client.request-timeout = 60s\nakka.raft.outbox.backoff-min = 10ms\n";

    readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(2));
    readonly Postman _postman = new();

    public void Dispose() => _limit.Dispose();

    [Fact, Slow]
    public async Task A_reader_follows_a_feed_through_the_loss_of_its_node()
    {
        await using var cluster = new LocalCluster(3, more: Patient);
        await cluster.StartAll<Sales>();
        await using var client = RaftClient.Create(cluster.SystemOf(2), cluster.Groups[1].Client.Settings);
        await using var reader = client.Changes<Sold>("sales").GetAsyncEnumerator(_limit.Token);

        for (var seat = 1; seat <= 6; seat++)
        {
            if (seat == 4) await cluster.Stop(1);
            await client.Propose(new Sell($"A{seat}"));
            (await reader.MoveNextAsync()).ShouldBeTrue();
            reader.Current.Value.ShouldBe(new Sold($"A{seat}"));
        }
    }

    [Fact]
    public async Task A_reader_that_fell_behind_reads_the_state_and_continues()
    {
        await using var cluster = new LocalCluster(1, more: Patient + "akka.raft.feed.max-changes = 2");
        var group = cluster.Start<Sales>(1);
        for (var seat = 1; seat <= 5; seat++) await group.Propose(new Sell($"A{seat}"));
        await Eventually.Holds("it is trimmed", async () => (await group.GetStatus()).Actions.Changes == 2);
        var (sold, position, stop) = (new SortedSet<string>(), ChangePosition.Beginning, _limit.Token);
        var reading = Task.Run(Follow);
        await Eventually.Holds("it has the state", () => position != ChangePosition.Beginning);

        await group.Propose(new Sell("B1"));

        await Eventually.Holds("it has the change", () => sold.Count == 6);
        await _limit.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(reading);
        ChangePosition.Parse($"{position}").ShouldBe(position);

        async Task Follow()
        {
            while (true)
            {
                try
                {
                    await foreach (var change in group.Changes<Sold>("sales", after: position, stop))
                    {
                        sold.Add(change.Value.Seat);
                        position = change.Position;
                    }
                }
                catch (ChangesUnavailableException)
                {
                    var state = await group.Query(new AllSold());
                    (sold, position) = ([.. state.Seats], state.Position);
                }
            }
        }
    }

    [Fact]
    public async Task A_source_gives_thousands_of_changes_in_order_and_mistakes_are_errors()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var group = cluster.Start<Sales>(1);
        var seats = Enumerable.Range(0, 3000).Select(seat => $"{seat}".PadRight(300)).ToList();
        await Task.WhenAll(seats.Select(seat => group.Propose(new Sell(seat))));

        var changes = await group.ChangeSource<Sold>("sales").Take(3000)
            .RunWith(Sink.Seq<Change<Sold>>(), cluster.SystemOf(1).Materializer()).WaitAsync(_limit.Token);

        changes.Select(change => change.Value.Seat).Order().ShouldBe(seats.Order());
        changes.Select(change => change.Position.Index).ShouldBeInOrder();
        (await Should.ThrowAsync<QueryFailedException>(First<Sold>(group, "sails"))).Message.ShouldContain("no feed");
        (await Should.ThrowAsync<QueryFailedException>(First<Mail>(group, "sales"))).Message.ShouldContain("Mail");
    }

    [Fact]
    public async Task A_failed_message_blocks_its_key_and_fills_the_outbox_until_it_is_retried()
    {
        await using var cluster = new LocalCluster(1,
            more: Patient + "akka.raft.outbox { max-attempts = 3, max-messages = 3 }");
        var group = Start(cluster, 1);
        _postman.Refuses = "first";
        var id = await group.Propose<string>(new Mail("ann", "first"));
        await group.Propose(new Mail("ann", "second"));
        (await Log(group, 1)).ShouldBe(["first failed: System.IO.IOException: refused"]);
        await group.Propose(new Mail("bob", "other"));
        await Log(group, 2);
        (await group.GetStatus()).Actions.Findings().Last().Verdict.ShouldContain("half full");
        await group.Propose(new Mail("ann", "third"));

        (await Should.ThrowAsync<OverloadedException>(group.Propose(new Mail("cy", "full")))).Message
            .ShouldContain("outbox");
        (await group.Diagnose()).OddNodes.Findings.Select(finding => finding.Cause)
            .ShouldBe([RaftCause.OutboxFailed, RaftCause.OutboxFull]);
        var listed = await group.Client.ListOutbox().ToListAsync();
        listed.Select(message => message.State)
            .ShouldBe([RaftActionState.Failed, RaftActionState.Pending, RaftActionState.Pending]);
        (await group.Client.DropOutbox(RaftSelection.Named(listed[2].Id))).ShouldBe(1);
        _postman.Refuses = null;
        (await group.Client.RetryOutbox(RaftSelection.Failed)).ShouldBe(1);

        (await Log(group, 4)).Skip(1).ShouldBe(["other", "first", "second"]);
        _postman.Calls.Where(call => call.Text == "first").Select(call => call.Context)
            .ShouldBe([new(id, 1), new(id, 2), new(id, 3), new(id, 1)]);
    }

    [Fact, Slow]
    public async Task A_handler_that_hangs_is_canceled_and_one_that_returns_no_command_fails()
    {
        await using var cluster = new LocalCluster(1, more: Patient + "akka.raft.outbox { max-attempts = 1 }");
        cluster.Configure("akka.raft.outbox.timeout = 5s");
        var group = Start(cluster, 1);

        await group.Propose(new Mail("ann", "nonsense"));
        await Log(group, 1);
        await group.Propose(new Mail("bob", "hang"));

        var log = await Log(group, 2);
        log[0].ShouldContain("not a command");
        log[1].ShouldContain("outbox.timeout");
        await _postman.Canceled.Task.WaitAsync(_limit.Token);
    }

    [Fact]
    public async Task A_delivery_that_returns_no_command_is_not_repeated()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var group = Start(cluster, 1);

        await group.Propose(new Mail("ann", "nonsense"));

        (await Log(group, 1))[0].ShouldContain("not a command");
        _postman.Calls.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_node_without_a_handler_for_its_outbox_refuses_to_start()
    {
        await using var cluster = new LocalCluster(1);

        (await Should.ThrowAsync<RaftNodeException>(cluster.Start<Mailer>(1).WhenReady.WaitAsync(_limit.Token)))
            .Message.ShouldContain("IOutboxHandler<Mail>");
    }

    [Fact]
    public async Task After_a_restore_timers_and_messages_wait_for_the_operator()
    {
        await using var original = new LocalCluster(1, more: Patient);
        var group = Start(original, 1);
        _postman.Refuses = "mail";
        var id = await group.Propose<string>(new Mail("ann", "mail"));
        await group.Propose(new Receipt("before"));
        await group.Propose(new Later(TimeSpan.FromHours(1), "dropped"));
        await group.Propose(new Later(TimeSpan.FromHours(1), "resumed"));
        await group.Propose(new Later(TimeSpan.FromHours(1), "never held", IsHeld: false));
        var position = (await First<string>(group, "log")).Position;
        await group.Client.Backup(original.FileNamed("backup"));
        await original.Stop(1);
        _postman.Calls.Clear();
        _postman.Refuses = null;
        await using var copy = new LocalCluster(1, "copy", Patient);
        await copy.Offline(1, async (system, settings) =>
        {
            await using var node = await RaftOfflineNode.Restore(system, settings, original.FileNamed("backup"));
            return node.Report;
        });

        group = Start(copy, 1);
        await group.Propose(new Mail("bob", "new"));

        (await Log(group, 2)).ShouldBe(["before", "new"]);
        (await group.GetStatus()).Actions.ShouldBe(new RaftActionStatus
            { Timers = 3, HeldTimers = 2, OutboxMessages = 1, HeldMessages = 1, Changes = 2 });
        (await Should.ThrowAsync<ChangesUnavailableException>(First<string>(group, "log", position)))
            .IsOtherHistory.ShouldBeTrue();
        (await group.Client.DropTimers(RaftSelection.Named("dropped"))).ShouldBe(1);
        (await group.Client.ResumeTimers(RaftSelection.Held)).ShouldBe(1);
        (await group.Client.RetryOutbox(RaftSelection.Held)).ShouldBe(1);
        (await Log(group, 3))[2].ShouldBe("mail");
        _postman.Calls.Last().Context.IdempotencyKey.ShouldBe(id);
        (await group.Client.ListTimers().ToListAsync()).Select(timer => (timer.Name, timer.State))
            .ShouldBe([("never held", RaftActionState.Pending), ("resumed", RaftActionState.Pending)]);
    }

    [Fact, Slow]
    public async Task A_reader_fails_when_another_cluster_answers_at_the_addresses_of_its_own()
    {
        await using var cluster = new LocalCluster(1, "restored", Patient);
        var group = cluster.Start<Sales>(1);
        await group.Propose(new Sell("A1"));
        await using var client =
            RaftClient.Create(cluster.SystemOf(1), group.Client.Settings.WithClusterId(new ClusterId("original")));

        var error = await Should.ThrowAsync<ChangesUnavailableException>(
            client.Changes<Sold>("sales").FirstAsync(_limit.Token).AsTask().WaitAsync(TimeSpan.FromSeconds(40)));

        error.IsOtherHistory.ShouldBeTrue();
        error.Message.ShouldContain("cluster \"restored\"");
    }

    [Fact]
    public async Task An_ActorSystem_of_another_name_counts_as_another_cluster()
    {
        await using var cluster = new LocalCluster(2, more: "akka.loglevel = OFF");
        var settings = cluster.Start<Sales>(1).Client.Settings.WithSystemName("original")
            .WithContactPoints(RaftMember.Parse($"1={cluster.AddressOf(1)}"));
        await using var client = RaftClient.Create(cluster.NewSystem(2), settings);

        await Eventually.Holds("the client names it", async () =>
            await Should.ThrowAsync<NotLeaderException>(client.FindLeader(TimeSpan.FromMilliseconds(500)))
                is { IsOtherCluster: true } error && error.Message.Contains("is named \"tally\""));
    }

    [Fact, Slow]
    public async Task Handlers_that_ignore_their_cancellation_do_not_accumulate_without_bound()
    {
        await using var cluster = new LocalCluster(1,
            more: Patient + "akka.loglevel = ERROR\nakka.raft.outbox { max-attempts = 1, timeout = 10ms }");
        var group = Start(cluster, 1);

        await Task.WhenAll(Enumerable.Range(0, 300).Select(to => group.Propose(new Mail($"{to}", "deaf"))));

        // On a busy machine, the timeout of an attempt may be logged before its refusal. So more mail follows.
        await foreach (var change in group.Changes<string>("log").WithCancellation(_limit.Token))
        {
            if (change.Value.Contains("ignore their cancellation", StringComparison.Ordinal)) break;
            await group.Propose(new Mail("another", "deaf"));
        }

        _postman.Calls.Count.ShouldBeLessThanOrEqualTo(256);
    }

    [Fact]
    public async Task Clean_restarts_of_a_single_voter_do_not_count_as_crashes()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        cluster.Groups[1] = Start(cluster, 1);
        await cluster.Groups[1].Propose(new Mail("ann", "deaf"));
        await cluster.UsesNewestFormat(1);

        for (var starts = 1; starts <= 3; starts++)
        {
            if (starts > 1) Start(cluster, 1);
            await Eventually.Holds(
                "an attempt", () => Task.FromResult(_postman.Calls.Count >= starts), TimeSpan.FromMinutes(1));
            await cluster.Stop(1);
        }

        _postman.Calls.Select(call => call.Context.Attempt).ShouldBe([1, 1, 1]);
    }

    [FactWith(Needs.Shell), Slow]
    public async Task The_commands_of_the_manual_list_retry_and_drop()
    {
        await using var cluster = new LocalCluster(1, more: Patient + "akka.raft.outbox.max-attempts = 1");
        var group = Start(cluster, 1);
        _postman.Refuses = "mail";
        await group.Propose(new Mail("ann", "mail"));
        await group.Propose(new Later(TimeSpan.FromHours(1), "expire A1"));
        await Log(group, 1);
        _postman.Refuses = null;
        await File.WriteAllTextAsync(cluster.FileNamed("orders.conf"), $$"""
            akka.raft.client { cluster-id = test, system-name = tally, contact-points = ["1={{cluster.AddressOf(1)}}"] }
            """);

        var output = await Bash.Succeeds(cluster.FileNamed(""), new ManualPage("docs/timers.md")["tool"]
            + new ManualPage("docs/outbox.md")["tool"] + new ManualPage("docs/restore.md")["held"]);

        output.ShouldContain("expire A1  pending  due in 00:5");
        output.ShouldContain("drop: 1 timer");
        output.ShouldContain("key ann  System.IO.IOException: refused");
        output.ShouldContain("retry: 1 message");
        output.ShouldContain("released: 0 timers");
        (await Log(group, 2))[1].ShouldBe("mail");
    }

    RaftGroup Start(LocalCluster cluster, int node)
    {
        var system = cluster.NewSystem(node);
        return Raft.Get(system)
            .Start(Props.Create<Mailer>(), RaftSettings.Create(system), new OutboxHandlers().Add(_postman));
    }

    Task<Change<T>> First<T>(RaftGroup group, string feed, ChangePosition after = default) =>
        group.Changes<T>(feed, after).FirstAsync(_limit.Token).AsTask();

    async Task<List<string>> Log(RaftGroup group, int lines) =>
        await group.Changes<string>("log").Take(lines).Select(change => change.Value).ToListAsync(_limit.Token);

    sealed class Postman : IOutboxHandler<Mail>
    {
        public ConcurrentQueue<(string Text, OutboxContext Context)> Calls { get; } = [];

        public TaskCompletionSource Canceled { get; } = new();

        public string? Refuses { get; set; }

        public async Task<object?> Deliver(Mail message, OutboxContext context, CancellationToken cancellationToken)
        {
            Calls.Enqueue((message.Text, context));
            if (message.Text == "deaf") await Canceled.Task;
            if (message.Text == "hang")
            {
                await using var _ = cancellationToken.Register(Canceled.SetResult);
                await Canceled.Task;
            }

            return message.Text == Refuses ? throw new IOException("refused")
                : message.Text == "nonsense" ? 42 : new Receipt(message.Text);
        }
    }
}
