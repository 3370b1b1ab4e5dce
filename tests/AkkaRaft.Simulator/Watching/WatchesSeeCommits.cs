using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Consensus;
using AkkaRaft.Serialization;
using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.Simulator.Watching;

/// <summary>
/// Watches queries of the <see cref="Market"/> in a client's process and in each node's. Each answer must be that of a
/// committed state, differ from the one before, and be no older. The last must arrive without the periodic renewal.
/// </summary>
internal sealed class WatchesSeeCommits
{
    /// <summary>Far less than the age at which a node discards a read set.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    const string Name = "Watches See Commits";

    readonly SimulatedWorld _world;
    readonly SimulationRandom _random;
    readonly object[] _queries;

    // Several for one index, if a forced recovery has begun another history.
    readonly Dictionary<(LogIndex Index, object Query), HashSet<string>> _committed = [];
    readonly HashSet<(object History, LogIndex Index)> _recorded = [];
    readonly List<Watcher> _watchers = [];
    readonly HashSet<RaftClient> _clients = [];
    readonly bool _outlastsAll;
    SimulationEvent? _leaving;

    public WatchesSeeCommits(SimulatedCluster cluster)
    {
        (_world, _random) = (cluster.World, cluster.World.Random.For("watchers"));
        var looks = Enum.GetValues<Reading>().Select(way => new Look(way, _random.Between(1, Market.Keys - 1)));
        _queries = [new Survey(), .. looks];
        _outlastsAll = _random.Chance(0.05);
        _world.EntryApplied += Record;
    }

    /// <summary>Starts watchers in the processes that have none.</summary>
    public void KeepWatching()
    {
        if (!Array.Exists(_world.Nodes, node => node.Machine is not null)) return;

        // Hours of retries and checks take long to simulate, so in most runs the watchers leave and return.
        _leaving?.Cancel();
        if (!_outlastsAll && !_world.AreFaultsOver) _leaving = _world.Kernel.After(40.Seconds(), 0, null, Leave);

        StartIn(_world.Clients[0].Host, _world.Clients[0].Client, _queries);
        foreach (var node in _world.Nodes.Where(node => node.Machine is not null))
            StartIn(node.Host, node.Group?.Client, _queries.Where(_ => _random.Chance(3.0 / _queries.Length)));
    }

    public void RunUntilCurrent(TimeSpan patience)
    {
        _world.RunUntil("each watcher has the final answer", () => _world.Leader is { } leader
            && _world.NodeAt(leader) is { View.State: { } state } node && state.Applied == state.Log.Last.Index
            && _watchers.TrueForAll(one => !one.IsAlive || IsCurrent(one, state.Applied)), patience);
    }

    void Leave()
    {
        foreach (var watcher in _watchers.Where(one => one.IsAlive))
        {
            watcher.IsClosed = true;
            _world.Kernel.Ready(watcher.Host, watcher.Host.NextTaskKey(), watcher.Left.Cancel);
        }

        _clients.Clear();
    }

    bool IsCurrent(Watcher watcher, LogIndex index) =>
        watcher.Last is { } last && _committed.GetValueOrDefault((index, watcher.Query))?.Contains(last) != false;

    void StartIn(SimulatedHost? host, RaftClient? client, IEnumerable<object> queries)
    {
        if (host is not { IsUp: true, IsPaused: false } || client is null || !_clients.Add(client)) return;

        client.Watches.Renewal = Timeout.InfiniteTimeSpan;
        foreach (var query in queries)
        {
            _watchers.Add(new Watcher(host, query));
            _world.Kernel.RunAs(host, () => _ = Watch(_watchers[^1], client));
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "A watch that fails is a failure of the run.")]
    async Task Watch(Watcher watcher, RaftClient client)
    {
        var codec = PayloadCodec.Get(watcher.Host.System!);
        codec.Admit([watcher.Query.GetType(), typeof(IEnumerable<long>)]);
        var body = new Client.RequestBody(codec.Encode(watcher.Query, Formats.Newest));
        var left = watcher.Left.Token;
        while (true)
        {
            (watcher.Last, watcher.Index, watcher.History) = (null, _world.Committed, _world.History);
            try
            {
                await foreach (var answer in client.Watches.Answers(watcher.Query, body, 2.Seconds(), left))
                {
                    Check(watcher, answer.Index, string.Join(' ', (IEnumerable<long>)codec.Decode(answer.Value!)));
                    if (_random.Chance(0.05)) await Task.Delay(300.Milliseconds(), watcher.Host.Time);
                }
            }
            catch (QueryFailedException failed) when (IsInjected(failed))
            {
                await Task.Delay(100.Milliseconds(), watcher.Host.Time);
            }
            catch (Exception ended)
            {
                watcher.IsClosed = true;
                if (ended is not (ClientClosedException or OperationCanceledException))
                    _world.Fail(Name, $"{watcher} has ended: {ended}");
                return;
            }
        }
    }

    // Faults stop handlers, make them hang, and make them slow.
    static bool IsInjected(QueryFailedException failed) => ((string[])["stopped", "has blocked", "paused its type"])
        .Any(text => failed.Message.Contains(text, StringComparison.Ordinal));

    void Check(Watcher watcher, LogIndex index, string answer)
    {
        _world.Counters.WatchedAnswers++;
        if (_committed.GetValueOrDefault((index, watcher.Query))?.Contains(answer) == false)
            _world.Fail(Name, $"{watcher} gets [{answer}] for index {index}, which no replica had there");
        if (answer == watcher.Last) _world.Fail(Name, $"{watcher} gets [{answer}] twice");
        if (index < watcher.Index && ReferenceEquals(watcher.History, _world.History))
            _world.Fail(Name, $"{watcher} gets the state of index {index} after that of {watcher.Index}");

        (watcher.Last, watcher.Index) = (answer, index);
    }

    void Record(SimulatedNode node)
    {
        if (node.Machine is not Market market || !MayRead(node)) return;

        var index = market.Replicated.Applied;
        if (!_recorded.Add((node.History, index))) return;

        foreach (var query in _queries)
        {
            try
            {
                var answer = string.Join(' ', market.Answer(query));
                if (!_committed.TryAdd((index, query), [answer])) _committed[(index, query)].Add(answer);
            }
            catch (StateMachine.IncompatibleStateException)
            {
                // The index is being built, so no node answers.
            }
        }
    }

    /// <summary>A node must be the first to read a corrupt row, and one in standby cannot read its tables.</summary>
    public static bool MayRead(SimulatedNode node) =>
        !(node.Machine!.Replica.Disk is not null && node.Corruption.HasHappened)
        && node.Machine.Definition.Tables!.WhyInStandby is null;

    [SuppressMessage("Design", "CA1001", Justification = "The token has no timer.")]
    sealed class Watcher(SimulatedHost host, object query)
    {
        public CancellationTokenSource Left { get; } = new();

        public SimulatedHost Host => host;

        public object Query => query;

        public string? Last { get; set; }

        public LogIndex Index { get; set; }

        public object? History { get; set; }

        public bool IsClosed { get; set; }

        public bool IsAlive => host.IsUp && !IsClosed;

        public override string ToString() => $"the watcher of {query} on {host.Name}";
    }
}
