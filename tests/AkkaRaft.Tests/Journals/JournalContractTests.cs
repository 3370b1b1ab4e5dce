using System.Collections.Immutable;
using Akka.Persistence;
using AkkaRaft.Serialization;
using static AkkaRaft.Tests.Journals.JournalTestKit;

namespace AkkaRaft.Tests.Journals;

/// <summary>What Akka.Persistence asks of a journal, as its own JournalSpec does.</summary>
public sealed class JournalContractTests(JournalContractTests.Plugins plugins)
    : IClassFixture<JournalContractTests.Plugins>
{
    const string Writer = "5b8e1ee2-3c1b-4c0e-9d3e-0f6f5a1c2d3e";
    const long All = long.MaxValue;

    static int s_streams;

    readonly string _id = $"raft/{Cluster}/{Group}/{ThisNode}/contract-{Interlocked.Increment(ref s_streams)}";

    /// <summary>Akka.Persistence.Sql shows that the expectations are those of Akka.Persistence.</summary>
    public enum Engine
    {
        Wal,
        Sql,
    }

    [Theory]
    [InlineData(Engine.Wal, 1, All, All, "1 2 3 4 5")]
    [InlineData(Engine.Wal, 0, All, All, "1 2 3 4 5")]
    [InlineData(Engine.Wal, 3, All, All, "3 4 5")]
    [InlineData(Engine.Wal, 1, 3, All, "1 2 3")]
    [InlineData(Engine.Wal, 1, All, 3, "1 2 3")]
    [InlineData(Engine.Wal, 2, 3, All, "2 3")]
    [InlineData(Engine.Wal, 2, 5, 2, "2 3")]
    [InlineData(Engine.Wal, 2, 2, All, "2")]
    [InlineData(Engine.Wal, 2, 4, 1, "2")]
    [InlineData(Engine.Wal, 2, 4, 0, "")]
    [InlineData(Engine.Wal, 3, 2, All, "")]
    [InlineData(Engine.Wal, 9, All, All, "")]
    [InlineData(Engine.Sql, 1, All, All, "1 2 3 4 5")]
    [InlineData(Engine.Sql, 0, All, All, "1 2 3 4 5")]
    [InlineData(Engine.Sql, 3, All, All, "3 4 5")]
    [InlineData(Engine.Sql, 1, 3, All, "1 2 3")]
    [InlineData(Engine.Sql, 1, All, 3, "1 2 3")]
    [InlineData(Engine.Sql, 2, 3, All, "2 3")]
    [InlineData(Engine.Sql, 2, 5, 2, "2 3")]
    [InlineData(Engine.Sql, 2, 2, All, "2")]
    [InlineData(Engine.Sql, 2, 4, 1, "2")]
    [InlineData(Engine.Sql, 2, 4, 0, "")]
    [InlineData(Engine.Sql, 3, 2, All, "")]
    public void A_replay_gives_the_events_that_it_is_asked_for(Engine store, long from, long to, long max,
        string expected)
    {
        var journal = plugins[store];
        journal.Write(_id, 1, 2, 3, 4);
        journal.Write(_id, 5);

        journal.Replay(_id, from, to, max).ShouldBe((expected, 5));
        journal.Replay(_id, from, to, max).ShouldBe((expected, 5), "a replay changes nothing");
    }

    [Theory, InlineData(Engine.Wal), InlineData(Engine.Sql)]
    public void An_actor_without_events_has_sequence_number_zero(Engine store) =>
        plugins[store].Replay(_id).ShouldBe(("", 0));

    [Theory, InlineData(Engine.Wal), InlineData(Engine.Sql)]
    public void Deleted_events_are_gone_and_the_highest_number_stays(Engine store)
    {
        var journal = plugins[store];
        journal.Write(_id, 1, 2, 3, 4, 5);

        journal.Delete(_id, 3);
        journal.Replay(_id).ShouldBe(("4 5", 5));

        journal.Delete(_id, All);
        journal.Replay(_id).ShouldBe(("", 5));
        journal.Write(_id, 6);
        journal.Replay(_id).ShouldBe(("6", 6));
    }

    [Theory, InlineData(Engine.Wal), InlineData(Engine.Sql)]
    public void Events_survive_a_restart(Engine store)
    {
        var journal = plugins[store];
        journal.Write(_id, 1, 2, 3);
        journal.Delete(_id, 1);
        var emptied = $"{_id}-emptied";
        journal.Write(emptied, 1, 2);
        journal.Delete(emptied, 2);

        journal.Restart();

        journal.Replay(_id).ShouldBe(("2 3", 3));
        journal.Replay(emptied).ShouldBe(("", 2));
    }

    [Theory, InlineData(Engine.Wal), InlineData(Engine.Sql)]
    public void An_event_that_cannot_be_written_is_rejected_alone(Engine store)
    {
        var journal = plugins[store];

        journal.Write([new AtomicWrite(Event(1, "a-1")), new AtomicWrite(Event(2, new Unwritable())),
            new AtomicWrite(Event(3, "a-3"))]);

        journal.Probe.ExpectMsg<WriteMessagesSuccessful>();
        journal.Probe.ExpectMsg<WriteMessageSuccess>().Persistent.SequenceNr.ShouldBe(1);
        journal.Probe.ExpectMsg<WriteMessageRejected>().Persistent.SequenceNr.ShouldBe(2);
        journal.Probe.ExpectMsg<WriteMessageSuccess>().Persistent.SequenceNr.ShouldBe(3);
        journal.Replay(_id).ShouldBe(("1 3", 3));
    }

    [Theory, InlineData(Engine.Wal), InlineData(Engine.Sql)]
    public void An_event_comes_back_as_it_was_written(Engine store)
    {
        var journal = plugins[store];
        var written = new EntriesAppended(EntryId.Zero, [Entry(1, 1, 5000)]);
        journal.Write([new AtomicWrite(Event(1, written))]);
        journal.Probe.ExpectMsg<WriteMessagesSuccessful>();
        journal.Probe.ExpectMsg<WriteMessageSuccess>();

        journal.Plugin.Tell(new ReplayMessages(1, All, All, _id, journal.Probe));

        var read = journal.Probe.ExpectMsg<ReplayedMessage>().Persistent;
        (read.PersistenceId, read.SequenceNr, read.IsDeleted).ShouldBe((_id, 1, false));
        // Akka.Persistence.Sql stores a name of its own.
        if (store == Engine.Wal) read.WriterGuid.ShouldBe(Writer);
        read.Payload.ShouldBeOfType<EntriesAppended>().Entries.ShouldBe(written.Entries);
        journal.Probe.ExpectMsg<RecoverySuccess>();
    }

    [Theory, InlineData(Engine.Wal), InlineData(Engine.Sql)]
    public void A_number_that_is_stored_is_not_written_again(Engine store)
    {
        var journal = plugins[store];
        journal.Write(_id, 1, 2);

        journal.Write([new AtomicWrite(Event(2, "another"))]);

        journal.Probe.ExpectMsg<WriteMessagesFailed>();
        journal.Probe.ExpectMsg<WriteMessageFailure>();
        journal.Replay(_id).ShouldBe(("1 2", 2));
    }

    [Fact]
    public void A_long_replay_keeps_its_order_and_ends_at_an_unreadable_event()
    {
        var journal = plugins[Engine.Wal];
        object[] events = [.. Enumerable.Range(1, 40).Select(number => number == 30
            ? new SerializedEvent(RaftJournalSerializer.Id, "EA", [255])
            : (object)new string('x', 5000))];
        journal.Write(events.Select((one, place) => new AtomicWrite(Event(place + 1, one))));
        journal.Probe.ExpectMsg<WriteMessagesSuccessful>();
        journal.Probe.ReceiveN(events.Length).ShouldAllBe(reply => reply is WriteMessageSuccess);

        journal.Plugin.Tell(new ReplayMessages(1, All, All, _id, journal.Probe));

        for (var number = 1; number < 30; number++)
            journal.Probe.ExpectMsg<ReplayedMessage>().Persistent.SequenceNr.ShouldBe(number);
        journal.Probe.ExpectMsg<ReplayMessagesFailure>().Cause.Message.ShouldContain("cannot be read");
    }

    Persistent Event(long number, object payload) => new(payload, number, _id, "", false, ActorRefs.NoSender, Writer);

    sealed record Unwritable : JournalEvent;

    public sealed class Plugins : IDisposable
    {
        readonly Dictionary<Engine, Host> _hosts = [];

        internal Host this[Engine store] =>
            _hosts.TryGetValue(store, out var host) ? host : _hosts[store] = new Host(store);

        public void Dispose()
        {
            foreach (var host in _hosts.Values) host.Dispose();
        }
    }

    internal sealed class Host : IDisposable
    {
        readonly TempFolder _data = new();
        readonly Engine _store;

        JournalHost _host = null!;
        IDisposable _storage = null!;

        public Host(Engine store)
        {
            _store = store;
            Start();
        }

        public IActorRef Plugin { get; private set; } = null!;

        public TestProbe Probe => _host.Node;

        public void Restart()
        {
            End();
            Start();
        }

        public void Write(string id, params long[] numbers)
        {
            Write([new AtomicWrite(numbers.Select(number => (IPersistentRepresentation)new Persistent($"a-{number}",
                number, id, "", false, ActorRefs.NoSender, Writer)).ToImmutableList())]);
            Probe.ExpectMsg<WriteMessagesSuccessful>();
            foreach (var number in numbers)
                Probe.ExpectMsg<WriteMessageSuccess>().Persistent.SequenceNr.ShouldBe(number);
        }

        public void Write(IEnumerable<AtomicWrite> writes) => Plugin.Tell(new WriteMessages([.. writes], Probe, 1));

        public void Delete(string id, long to)
        {
            Plugin.Tell(new DeleteMessagesTo(id, to, Probe));
            Probe.ExpectMsg<DeleteMessagesSuccess>().ToSequenceNr.ShouldBe(to);
        }

        /// <summary>The numbers of the events, and the highest one.</summary>
        public (string Events, long Highest) Replay(string id, long from = 1, long to = All, long max = All)
        {
            Plugin.Tell(new ReplayMessages(from, to, max, id, Probe));
            var events = new List<long>();
            while (true)
            {
                switch (Probe.ReceiveOne(TimeSpan.FromSeconds(20)))
                {
                    case ReplayedMessage { Persistent: var read }:
                        read.Payload.ShouldBe($"a-{read.SequenceNr}");
                        events.Add(read.SequenceNr);
                        break;
                    case RecoverySuccess { HighestSequenceNr: var highest }:
                        return (string.Join(' ', events), highest);
                    case var other:
                        throw new ShouldAssertException($"Instead of events came {other ?? "nothing"}.");
                }
            }
        }

        public void Dispose()
        {
            End();
            _data.Dispose();
        }

        void Start()
        {
            var plugin = _store == Engine.Wal ? OpenWal() : OpenSql();
            Raft.Get(_host.System);
            Plugin = Akka.Persistence.Persistence.Instance.Apply(_host.System).JournalFor(plugin);
        }

        string OpenWal()
        {
            _host = new JournalHost(Akka.Configuration.Config.Empty);
            var storage = NodeFolder.Open(_host.System, RaftSettings.Create(_host.System).WithDataDir(_data.Path)
                .WithClusterId(JournalTestKit.Cluster).WithGroupId(JournalTestKit.Group).WithNodeId(ThisNode),
                isRestoring: false);
            _storage = storage;
            storage.AddTo(_host.System);
            return storage.JournalPluginId;
        }

        string OpenSql()
        {
            var database = new SqliteDatabase(_data.Path);
            _storage = database;
            _host = new JournalHost(database.Config);
            return SqliteDatabase.JournalPluginId;
        }

        void End()
        {
            _storage.Dispose();
            _host.Dispose();
        }
    }
}
