using AkkaRaft.Model;
using AkkaRaft.StateMachine;
using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.Simulator.Watching;

/// <summary>
/// Projects two journals into the <see cref="Market"/>. After each entry, a replica's tables must have exactly the
/// commands of the events up to its stored position, in order. After the faults they must have all.
/// </summary>
internal sealed class EventsApplyOnce
{
    const string Name = "Events Apply Once";

    readonly SimulatedWorld _world;
    readonly SimulationRandom _random;
    readonly SimulatedEvents[] _journals = [new("books", "east"), new("books", "west")];

    // What the tables must have at each position.
    readonly Dictionary<(ProjectionKey Key, long Offset, int Handled), Booked> _expected = [];
    readonly Dictionary<ProjectionKey, Booked> _final = [];

    // The journals whose last event a history has applied, since the writing has ended.
    readonly HashSet<(object History, ProjectionKey Key)> _reached = [];
    bool _hasReadSinceFaults;

    /// <param name="cluster">The cluster, before its start.</param>
    /// <param name="willUpgrade">Whether each node gets the next build after the faults.</param>
    public EventsApplyOnce(SimulatedCluster cluster, bool willUpgrade)
    {
        (_world, _random) = (cluster.World, cluster.World.Random.For("events"));
        foreach (var journal in _journals)
        {
            journal.Fails = () => !_world.AreFaultsOver && _random.Chance(0.01);
            _expected[(journal.Key, 0, 0)] = _final[journal.Key] = Booked.None;
        }

        // In some runs the first node's old build lacks the projection.
        var isPartial = willUpgrade && _random.Chance(0.3);
        _world.ProjectionsOf = node => isPartial && node is { Number: 1, RunsNext: false }
            ? []
            : [.. _journals.Select(journal => journal.SourceIn(node))];
        _world.EntryApplied += Check;
    }

    /// <summary>Writes along with the plan's operations, so that its idle periods stay idle.</summary>
    public void KeepWriting()
    {
        if (_world.AreFaultsOver || !_random.Chance(0.2)) return;

        var journal = _random.Pick<SimulatedEvents>(_journals);
        for (var events = _random.Chance(0.02) ? 40 : _random.Between(1, 3); events > 0; events--) Add(journal);
    }

    public void RunUntilAllAreApplied()
    {
        Task? released = null;
        _world.Clients[0].Run(client => released = client.Release(RaftHoldKind.Projections, 60.Seconds()));
        _world.RunUntil("the projections are released", () => released!.IsCompletedSuccessfully);

        // The release is an entry. If no node could be read at it, their tables are on corrupted disks.
        if (!_hasReadSinceFaults) return;

        _world.RunUntil("each event is applied", HasAll, 120.Seconds());
        _world.Counters.EventsProjected += _final.Values.Sum(booked => booked.Count);
    }

    bool HasAll() => Array.TrueForAll(_journals, journal => _reached.Contains((_world.History, journal.Key)));

    void Add(SimulatedEvents journal)
    {
        var offset = journal.LastOffset + _random.Between(1, 5);
        var envelopes = _random.Chance(0.2) ? _random.Between(2, 3) : 1;
        for (var handled = 1; handled <= envelopes; handled++)
        {
            var book = _random.Chance(0.3) ? null : new Book(journal.Key.Journal, _random.Between(1, 1000));
            journal.Add(offset, book);
            if (book is not null) _final[journal.Key] = _final[journal.Key].Then(book.Value);

            _expected[(journal.Key, offset, handled)] = _final[journal.Key];
        }
    }

    void Check(SimulatedNode node)
    {
        if (node.Machine is not Market market || !WatchesSeeCommits.MayRead(node)) return;

        _hasReadSinceFaults = _world.AreFaultsOver;
        var stored = ProjectionTable.Read(market.Definition.Tables, market.Replicated).Positions;
        foreach (var key in _journals.Select(journal => journal.Key))
        {
            var position = stored.GetValueOrDefault(key, ProjectionPosition.Beginning);
            var booked = market.BookedOf(key.Journal);
            if (booked != _expected.GetValueOrDefault((key, position.Offset, position.Handled)))
                _world.Fail(Name, $"{node.View} has {booked} of {key} at the position {position}");
            if (_world.AreFaultsOver && booked == _final[key]) _reached.Add((node.History, key));
        }
    }
}
