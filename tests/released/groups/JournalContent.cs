using System.Security.Cryptography;
using Akka.Persistence.Journal;
using Akka.Streams;
using Akka.Streams.Dsl;
using AkkaRaft.Persistence;

namespace AkkaRaft.Released;

/// <summary>Fills a journal group, and prints it. A release and this build both compile this file.</summary>
internal static class JournalContent
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    static readonly string[] Ids = ["tagged", "größe/大", "trimmed", "emptied", "snapshots"];

    public static async Task Write(ActorSystem system, int round)
    {
        // Above max-command-size, so the log has it in fragments.
        var large = Enumerable.Range(round, 200_000).Select(number => (byte)number).ToArray();
        await Run(system, "tagged", Persist(new Tagged($"red {round}", ["red"]), $"plain {round}"),
            Persist(new Tagged($"both {round}", ["red", "grün"])));
        await Run(system, "größe/大", Persist(round, new List<string> { "ä", "😀" }), Persist(large));
        await Run(system, "trimmed", Persist(new Tagged("deleted", ["red"]), new Tagged($"kept {round}", ["red"])),
            actor => actor.DeleteMessages(actor.LastSequenceNr - 1));
        await Run(system, "emptied", Persist("a", "b"), actor => actor.DeleteMessages(actor.LastSequenceNr));
        await Run(system, "snapshots", Persist("a"), actor => actor.SaveSnapshot(large), Persist("b"),
            actor => actor.SaveSnapshot("deleted"), actor => actor.DeleteSnapshot(actor.LastSequenceNr), Persist("c"));
    }

    /// <summary>What queries and recoveries return, with offsets and timestamps.</summary>
    public static async Task<List<string>> Read(ActorSystem system)
    {
        var queries = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
        var all = queries.CurrentPersistenceIds().Select(id => $"id {id}")
            .Concat(queries.CurrentAllEvents(Offset.NoOffset()).Select(one => $"all: {Text(one)}"))
            .Concat(queries.CurrentEventsByTag("red", Offset.NoOffset()).Select(one => $"red: {Text(one)}"))
            .Concat(queries.CurrentEventsByTag("grün", Offset.NoOffset()).Select(one => $"grün: {Text(one)}"));
        List<string> lines = [.. await all.RunWith(Sink.Seq<string>(), system.Materializer()).WaitAsync(Patience)];
        foreach (var id in Ids) lines.Add($"{id} recovers {await Run(system, id, actor => actor.TellRecovered())}");
        return lines;
    }

    static Action<Scripted> Persist(params object[] events) => actor => actor.Write(events);

    static async Task<object?> Run(ActorSystem system, string id, params Action<Scripted>[] steps)
    {
        var actor = system.ActorOf(Props.Create(() => new Scripted(id)));
        object? answer = null;
        foreach (var step in steps)
        {
            answer = await actor.Ask<object>(step, Patience);
            if (answer is not (string or DeleteMessagesSuccess or SaveSnapshotSuccess or DeleteSnapshotSuccess))
                throw new InvalidOperationException($"{id}: {answer}");
        }

        await actor.GracefulStop(Patience);
        return answer;
    }

    static string Text(object value) => value switch
    {
        EventEnvelope one => $"{one.PersistenceId} #{one.SequenceNr}, offset {((Sequence)one.Offset).Value}, time "
            + $"{one.Timestamp}, tags [{string.Join(' ', one.Tags.Order(StringComparer.Ordinal))}], {Text(one.Event)}",
        SnapshotOffer offer =>
            $"snapshot #{offer.Metadata.SequenceNr}, time {offer.Metadata.Timestamp.Ticks}, {Text(offer.Snapshot)}",
        byte[] bytes => $"{bytes.Length} bytes {Convert.ToHexString(SHA256.HashData(bytes), 0, 8)}",
        List<string> list => $"list {string.Join(' ', list)}",
        _ => $"{value.GetType().Name} {value}",
    };

    sealed class Scripted(string id) : UntypedPersistentActor
    {
        readonly List<string> _recovered = [];
        IActorRef _asker = ActorRefs.Nobody;

        public override string PersistenceId => id;

        public void Write(object[] events)
        {
            PersistAll(events, _ => { });
            DeferAsync("written", done => _asker.Tell(done));
        }

        public void TellRecovered() => _asker.Tell($"to #{LastSequenceNr}: [{string.Join("; ", _recovered)}]");

        protected override void OnRecover(object message)
        {
            if (message is not RecoveryCompleted) _recovered.Add(Text(message));
        }

        protected override void OnCommand(object message)
        {
            if (message is Action<Scripted> step)
            {
                _asker = Sender;
                step(this);
            }
            else _asker.Tell(message);
        }
    }
}
