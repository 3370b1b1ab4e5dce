using Configuration = AkkaRaft.Consensus.Configuration;

namespace AkkaRaft.Tests.Node;

/// <summary>
/// Model-checks the bootstrap under faults that the simulated clusters lack: several processes with one name, and
/// messages that reach any of them, any number of times. Elections are left out: a complete attempt gives entries to
/// every node that follows it.
/// </summary>
[Trait("Category", "Properties")]
public sealed class BootstrapModelTests
{
    [Theory, InlineData(3), InlineData(5)]
    public void At_most_one_attempt_commits(int members)
    {
        var (commits, rivalries) = (0, 0);
        for (var seed = 0; seed < PropertyHunt.Iterations(3000); seed++)
        {
            var world = new World(members, new Random(seed));
            for (var step = 0; step < 150 * members; step++) world.Step();

            world.Committed.Count.ShouldBeLessThanOrEqualTo(1, $"seed {seed}");
            commits += world.Committed.Count;
            if (world.Completed.Count > 1) rivalries++;
        }

        commits.ShouldBeGreaterThan(100);
        rivalries.ShouldBeGreaterThan(20);
    }

    [Fact]
    public void A_node_that_accepted_a_bootstrap_refuses_another_one_with_a_majority_of_new_storages()
    {
        var third = new AcceptedAttempts(Id(3), new StorageId("3a"), []);
        third.TryAccept(new BootstrapOffer(Attempt(1, "1a", "2a", "3a"), After: 0)).ShouldBeTrue();

        third.TryAccept(new BootstrapOffer(Attempt(2, "1b", "2b", "3a"), After: 1)).ShouldBeFalse();
        third.HasLostMajority.ShouldBeTrue();
        third.TryAccept(new BootstrapOffer(Attempt(3, "1b", "2a", "3a"), After: 0)).ShouldBeFalse("its report is old");
        third.TryAccept(new BootstrapOffer(Attempt(3, "1b", "2a", "3a"), After: 1)).ShouldBeTrue();
    }

    [Fact]
    public void A_node_returns_to_an_earlier_attempt_only_when_the_later_ones_cannot_complete()
    {
        var third = new AcceptedAttempts(Id(3), new StorageId("3a"),
            [Attempt(1, "1a", "2a", "3a"), Attempt(2, "1b", "2a", "3a")]);
        var holdsFirst = new JoinReport(JoinData.Stored, RecoveryEpoch: 1, 0, Term.Zero);

        third.Hear(Id(1), new StorageId("1a"), holdsFirst);
        third.Follows.ShouldBe(2UL);
        third.Hear(Id(2), new StorageId("2a"), holdsFirst);
        third.Follows.ShouldBe(1UL);
    }

    [Theory, InlineData("old"), InlineData(null)]
    public void A_node_that_catches_up_does_not_take_the_place_of_an_only_voter_with_its_name(string? named)
    {
        var before = new Configuration([new Member(Id(1), "n1:1") { Storage = named is null ? null : new(named) }]);
        var entry = new ConfigurationEntry(new EntryId(new LogIndex(1), new Term(1)), DateTimeOffset.UnixEpoch, before);

        var node = new NodeState(Id(1), new CoreOptions(),
            new RecoveredState(new Term(1), null, Configuration.Empty, [entry]) { Storage = new("new") }, 1, default);

        node.MayCampaign.ShouldBeFalse();
        node.IsOnlyVoter.ShouldBeFalse();
    }

    static NodeId Id(int number) => new($"{number}");

    static Configuration Attempt(ulong mark, params string[] storages) =>
        new(storages.Select((storage, i) => new Member(Id(i + 1), $"n{i + 1}:1") { Storage = new StorageId(storage) }))
            { RecoveryEpoch = mark };

    sealed class Process(NodeId id, StorageId storage, Configuration initial)
    {
        public NodeId Id => id;

        public StorageId Storage => storage;

        public AcceptedAttempts Accepted { get; private set; } = new(id, storage, []);

        public BootstrapRounds Rounds { get; private set; } = new(initial);

        /// <summary>The attempt whose entries it holds.</summary>
        public Configuration? Holds { get; set; }

        public JoinReport Report => Holds is null
            ? Accepted.Report(Term.Zero)
            : new JoinReport(JoinData.Stored, Holds.RecoveryEpoch, 0, Term.Zero);

        public void Restart() => (Accepted, Rounds) = (new(id, storage, Accepted.All), new(initial));
    }

    sealed class World
    {
        readonly Random _random;
        readonly Configuration _initial;
        readonly NodeId _keepsItsStorage;
        readonly List<Process> _processes = [];
        readonly List<(Process From, JoinReport Report, Process To, BootstrapOffer? Offer)> _sent = [];

        ulong _marks;

        public World(int members, Random random)
        {
            _random = random;
            _initial = new Configuration(Enumerable.Range(1, members).Select(i => new Member(Id(i), $"n{i}:1")));
            _keepsItsStorage = Id(random.Next(2, members + 1));
            foreach (var member in _initial.Members) Add(member.Id);
            Add(Id(1));
            if (random.Next(2) == 0) Add(Any(_initial.Members).Id);
        }

        public HashSet<Configuration> Completed { get; } = [];

        public HashSet<Configuration> Committed { get; } = [];

        public void Step()
        {
            var process = Any(_processes);
            switch (_random.Next(200))
            {
                case 0:
                    process.Restart();
                    break;
                case < 40:
                    Exchange(Any(_processes.FindAll(first => first.Id == Id(1))));
                    break;
                case < 80:
                    _sent.Add((process, process.Report, Any(_processes), null));
                    break;
                case < 84 when Completed.Count > 0:
                    Feed(process, Any([.. Completed]));
                    break;
                case var _ when _sent.Count > 0:
                    // Mostly one of the last few.
                    Deliver(_sent[^Math.Min(_sent.Count, _random.Next(4) == 0
                        ? 1 + _random.Next(_sent.Count) : 1 + _random.Next(8))]);
                    break;
            }
        }

        void Add(NodeId id)
        {
            if (id != _keepsItsStorage || _processes.TrueForAll(process => process.Id != id))
                _processes.Add(new Process(id, new StorageId($"{_processes.Count}"), _initial));
        }

        void Exchange(Process first)
        {
            if (first.Holds is not null) return;
            first.Rounds.Hear(first.Id, first.Storage, first.Report);
            first.Rounds.TryBegin(() => ++_marks << 32);
            if (first.Rounds.OfferTo(first.Id) is { } own) first.Accepted.TryAccept(own);
            if (first.Rounds.Complete is { Configuration: var complete }) Completed.Add(complete);
            var peer = Any(_processes);
            if (peer.Id != first.Id) _sent.Add((first, first.Report, peer, first.Rounds.OfferTo(peer.Id)));
        }

        // As in a partition, some nodes do not learn of a node with data, so only the two rounds protect.
        void Deliver((Process From, JoinReport Report, Process To, BootstrapOffer? Offer) message)
        {
            var (from, report, to, offer) = message;
            if (to.Holds is not null || to.Id == from.Id) return;
            if (!report.HasData) to.Rounds.Hear(from.Id, from.Storage, report);
            to.Accepted.Hear(from.Id, from.Storage, report);
            if (offer is not null) to.Accepted.TryAccept(offer);
            if (from.Id == Id(1)) _sent.Add((to, to.Report, from, null));
        }

        void Feed(Process process, Configuration attempt)
        {
            if (process.Holds is not null || !attempt.Names(process.Id, process.Storage)
                || process.Accepted.Follows != attempt.RecoveryEpoch) return;
            process.Holds = attempt;
            if (attempt.Quorum.Holds(id => _processes.Exists(other => other.Id == id && other.Holds == attempt)))
                Committed.Add(attempt);
        }

        T Any<T>(IReadOnlyList<T> all) => all[_random.Next(all.Count)];
    }
}
