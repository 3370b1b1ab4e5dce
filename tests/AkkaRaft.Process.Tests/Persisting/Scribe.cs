using Akka.Persistence;
using Akka.Persistence.Journal;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>A persistent actor whose state is the digest of its events.</summary>
internal sealed class Scribe : ReceivePersistentActor
{
    /// <summary>Without snapshots, the recoveries of a long run would take most of its time.</summary>
    const int EventsPerSnapshot = 100;

    readonly TaskCompletionSource _stopped;
    int _digest;

    public Scribe(int writer, Recovery recovery, TaskCompletionSource stopped)
    {
        (PersistenceId, Recovery, _stopped) = ($"{writer}", recovery, stopped);
        Recover<SnapshotOffer>(offer => _digest = BitConverter.ToInt32((byte[])offer.Snapshot));
        Recover<byte[]>(bytes => _digest = TestEvent.Read(PersistenceId, LastSequenceNr, bytes).After(_digest));
        Command<Write>(write =>
        {
            var events = Enumerable.Range(1, write.Count)
                .Select(i => new TestEvent(writer, (int)LastSequenceNr + i, write.LastSerial + i)).ToArray();
            PersistAll(events.Select(one => new Tagged(one.ToBytes(write.Bytes), [one.Tag])), _ => { });
            DeferAsync(events, Confirm);
        });
        Command<GetState>(_ => Sender.Tell((LastSequenceNr, _digest)));
        Command<DeleteAll>(_ => DeleteMessages(LastSequenceNr));
    }

    public override string PersistenceId { get; }

    public override Recovery Recovery { get; }

    protected override void PostStop()
    {
        _stopped.TrySetResult();
        base.PostStop();
    }

    void Confirm(TestEvent[] events)
    {
        foreach (var one in events) _digest = one.After(_digest);
        Sender.Tell(events);
        if (LastSequenceNr % EventsPerSnapshot < events.Length) SaveSnapshot(BitConverter.GetBytes(_digest));
    }

    /// <summary>One atomic write. The answer is its events.</summary>
    public sealed record Write(int LastSerial, int Count, int Bytes);

    /// <summary>The answer is the last sequence number and the digest.</summary>
    public sealed record GetState;

    public sealed record DeleteAll;
}
