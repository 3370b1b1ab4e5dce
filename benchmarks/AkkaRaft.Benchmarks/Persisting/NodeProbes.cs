using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Persistence;

namespace AkkaRaft.Benchmarks.Persisting;

/// <summary>Measurements within one node's process, without sharding.</summary>
internal sealed class NodeProbes(ActorSystem system)
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    RaftGroup Group => Raft.Get(system).Group("persistence");

    /// <returns>Null for an order that is for the sharded actors.</returns>
    public Task<long>? Run(PersistOrder order) => order.Work switch
    {
        PersistWork.Query => Query(order),
        PersistWork.Pause => LongestWrite(order),
        PersistWork.Backup => Backup(),
        PersistWork.FindLeader => Leader(),
        _ => null,
    };

    async Task<long> Query(PersistOrder order)
    {
        var (actor, delays) = (Start(order), Histograms.New());
        await using var events = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .EventsByTag(order.Name, Offset.NoOffset()).RunAsAsyncEnumerable(system).GetAsyncEnumerator();
        while (Environment.TickCount64 < order.Limit)
        {
            var next = events.MoveNextAsync();
            var confirmed = await actor.Ask<long>("write", Patience);
            await next;
            delays.RecordValue((long)Stopwatch.GetElapsedTime(confirmed).TotalMicroseconds);
        }

        return delays.GetValueAtPercentile(99);
    }

    // An actor that stops does not answer, which fails the run.
    async Task<long> LongestWrite(PersistOrder order)
    {
        var (actor, longest) = (Start(order), 0d);
        while (Environment.TickCount64 < order.Limit)
        {
            var began = Stopwatch.GetTimestamp();
            longest = Math.Max(longest,
                Stopwatch.GetElapsedTime(began, await actor.Ask<long>("write", Patience)).TotalMicroseconds);
        }

        return (long)longest;
    }

    async Task<long> Backup() => (await Group.Client.Backup(Stream.Null)).StateBytes;

    async Task<long> Leader() =>
        long.Parse((await Group.GetStatus()).Leader!.Value.Value, CultureInfo.InvariantCulture);

    IActorRef Start(PersistOrder order) => system.ActorOf(Props.Create(() => new Probe(order.Name)));

    /// <summary>Answers each message with the time at which an event for it was confirmed.</summary>
    sealed class Probe(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message) => Persist(
            new Tagged(new byte[LoadRequest.ValueBytes], [id]), _ => Sender.Tell(Stopwatch.GetTimestamp()));
    }
}
