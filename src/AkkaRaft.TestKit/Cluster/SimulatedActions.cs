using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Client;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// The environment of a machine with timers, an outbox or feeds: an unreliable receiver of its outbox, a reader of each
/// of its feeds, and an operator who, after the faults, resumes what a recovery has paused.
/// </summary>
internal sealed class SimulatedActions(SimulatedWorld world)
{
    readonly SimulationRandom _random = world.Random.For("outbox");
    readonly Dictionary<string, (RaftClient? Client, ChangePosition At)> _readers = [];
    bool _isReliable;
    ulong _attempts;

    /// <summary>If set, it gets each attempt instead of the unreliable receiver.</summary>
    public Action<SimulatedNode, OutboxAttempt>? Script { get; set; }

    public IOutboxSender SenderOf(SimulatedNode node) => new Sender(this, node);

    public void OnReceived(string id)
    {
        world.Counters.Deliveries++;
        world.History.View.Received.Add(id);
    }

    /// <summary>Starts a reader for each feed, and again from its position when its client has restarted.</summary>
    public void KeepReading()
    {
        var client = world.Clients[0];
        if (world.Nodes.FirstOrDefault(node => node.Machine is not null)?.Machine!.Definition.Actions.Feeds
            is not { Count: > 0 } feeds || client.Host is not { IsUp: true, IsPaused: false }) return;
        foreach (var (feed, type) in feeds)
        {
            var reader = _readers.GetValueOrDefault(feed);
            if (reader.Client == client.Client) continue;
            _readers[feed] = (client.Client, reader.At);
            var codec = PayloadCodec.Get(client.Host.System!);
            codec.Admit([type]);
            world.Clients[0].Run(reading => _ = Read(new FeedReader(reading.Channel, codec, feed), reading, feed));
        }
    }

    /// <summary>After the faults: all that is due must fire, all messages arrive, and all readers catch up.</summary>
    public void RunUntilDrained(TimeSpan until)
    {
        // After a restart of all nodes, a full outbox looks empty until the log is replayed.
        if (world.Nodes.Any(node => node.Machine?.Definition.Actions.Outboxes.Count > 0))
            world.RunUntil("a leader has replayed its log", () => HasReplayed, until - world.Now);
        if (world.Nodes.All(node => node.View.Actions() is not { IsEmpty: false })) return;
        _isReliable = true;
        Order((client, timeout) => client.ResumeTimers(RaftSelection.Held, timeout));
        Order((client, timeout) => client.RetryOutbox(RaftSelection.Held, timeout));
        // Attempts that began before may still fail, or hang until their timeout.
        for (var rounds = 0; rounds == 0 || (rounds < 3 && LeadersView?.Outbox.Failed > 0); rounds++)
        {
            Order((client, timeout) => client.RetryOutbox(RaftSelection.Failed, timeout));
            world.RunUntil("the outbox is empty",
                () => LeadersView?.Outbox is { Rows.Count: 0 } or { Failed: > 0 }, until - world.Now);
        }

        world.RunUntil("no timer is overdue, and the readers have all changes", () => IsDone(),
            until - world.Now);

        void Order(Func<RaftClient, TimeSpan, Task> order)
        {
            Task? done = null;
            world.Clients[0].Run(client => done = order(client, SimulatedWorld.DefaultPatience));
            world.RunUntil("an order is answered", () => done!.IsCompletedSuccessfully,
                until - world.Now);
        }
    }

    bool HasReplayed => world.Leader is { } leader && world.Nodes[leader - 1].View.State is { } state
        && state.Applied >= state.Leadership?.FirstIndex;

    ActionView? LeadersView => world.Leader is { } leader ? world.Nodes[leader - 1].View.Actions() : null;

    bool IsDone()
    {
        if (LeadersView is not { } view || world.Nodes[world.Leader!.Value - 1] is not { } leader) return false;
        // Clocks that have drifted stay apart, and a time of day waits for a majority of them.
        var wall = world.Nodes.Min(node => node.Clock.Utc.UtcTicks);
        return view.Timers.ByClock.Scan().Take(1)
                .All(row => TimerSection.DueOf(row) > GroupClock.Next(leader.View.State!).Clock.Ticks)
            && view.Timers.ByWall.Scan().Take(1).All(row => TimerSection.DueOf(row) > wall)
            && view.Feeds.All(feed => !_readers.TryGetValue(feed.Key, out var reader)
                || !feed.Value.Rows.Scan(reader.At.ActionOrdinal.KeyAfter).Any());
    }

    [SuppressMessage("Design", "CA1031", Justification = "A reader that fails is a failure of the run.")]
    async Task Read(FeedReader reader, RaftClient client, string feed)
    {
        while (_readers[feed].Client == client)
        {
            try
            {
                await foreach (var change in reader.Read<object>(_readers[feed].At, CancellationToken.None))
                {
                    if (_readers[feed].Client != client) return;
                    OnRead(feed, _readers[feed].At, change.Position, null);
                    _readers[feed] = (client, change.Position);
                }
            }
            catch (ChangesUnavailableException error)
            {
                OnRead(feed, _readers[feed].At, null, error);
                // Continue as if the reader had queried the state of the most advanced node.
                var state = world.Nodes.Where(node => node.Machine is not null).MaxBy(node =>
                    (node.View.State?.Term ?? Term.Zero, node.Machine!.Replicated.Applied))?.Machine!.Replicated;
                if (state is null || _readers[feed].Client != client) return;
                _readers[feed] = (client, new(state.History, new ActionOrdinal(state.Applied.Value, int.MaxValue)));
            }
            catch (ClientClosedException)
            {
                return;
            }
            catch (Exception broken)
            {
                world.Fail("a reader of a feed", broken.ToString());
                return;
            }
        }
    }

    void OnRead(string feed, ChangePosition after, ChangePosition? change, ChangesUnavailableException? error)
    {
        if (change is not null) world.Counters.ChangesRead++;
        foreach (var invariant in world.History.Invariants)
            invariant.OnRead(feed, after, change, error, world.History.View);
    }

    [SuppressMessage("Design", "CA1031", Justification = "What a receiver throws is a failed attempt.")]
    void Send(SimulatedNode node, OutboxAttempt attempt)
    {
        var id = attempt.Context.IdempotencyKey;
        foreach (var invariant in node.History.Invariants)
            invariant.OnAttempt(node.View, id, attempt.Message, node.History.View);
        if (Script is { } script)
        {
            script(node, attempt);
            return;
        }

        var fate = _isReliable ? 99 : _random.Between(0, 99);
        var delay = _random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(fate < 90 ? 30 : 400));
        // The attempt hangs.
        if (fate < 3) return;
        world.Kernel.After(delay, ++_attempts, node.Host, () =>
        {
            try
            {
                if (fate < 18) throw new IOException("The request was lost.");
                OnReceived(id);
                var result = world.Options.Outbox?.Invoke(attempt.Message, attempt.Context);
                attempt.End(fate < 30 ? throw new IOException("The reply was lost.") : result, null);
            }
            catch (Exception cause)
            {
                attempt.End(null, cause);
            }
        });
    }

    sealed class Sender(SimulatedActions actions, SimulatedNode node) : IOutboxSender
    {
        public bool Handles(Type outbox) => true;

        public void Send(OutboxAttempt attempt) => actions.Send(node, attempt);
    }
}
