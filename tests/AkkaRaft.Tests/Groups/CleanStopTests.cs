using System.Collections.Concurrent;
using Akka.Actor.Setup;
using Akka.Event;
using Akka.Remote;

namespace AkkaRaft.Tests.Groups;

public sealed class CleanStopTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Akka.Remote ends while the nodes write their last snapshots, and then logs each message.</summary>
    [Fact, Slow]
    public async Task A_process_that_outlives_its_remoting_logs_no_error()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.rest-after = 1s");
        var quiescence = new QuiescenceWatch();
        var system = (ExtendedActorSystem)cluster.NewSystem(1,
            ActorSystemSetup.Create(new NodeSetup { Observer = quiescence }));
        var group = Raft.Get(system).Start(Props.Create<Tally>(), RaftSettings.Create(system));
        for (var node = 2; node <= 3; node++) cluster.Start(node);
        var errors = new ConcurrentQueue<string>();
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var witness = system.SystemActorOf(Props.Create(() => new Witness(errors, ended)), "witness");
        await witness.Ask<string>("ready", Patience);
        await Eventually.Holds("the group is quiescent", () => quiescence.IsQuiescent);

        // The order of a shutdown in which this node is the slowest to stop.
        await ((IRemoteActorRefProvider)system.Provider).Transport.Shutdown();
        await ended.Task.WaitAsync(Patience);
        await Eventually.Holds("the node has missed its peers",
            async () => (await group.GetStatus(Patience)).Leader is null);
        await group.Stop().WaitAsync(Patience);

        await witness.Ask<string>("all is seen", Patience);
        errors.ShouldBeEmpty();
    }

    [Fact, Slow]
    public async Task A_machine_that_is_still_reading_its_tables_on_disk_logs_no_error()
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft.table-store = disk");
        var system = cluster.NewSystem(1);
        var errors = new ConcurrentQueue<Exception?>();
        var witness = system.ActorOf(Props.Create(() => new ErrorWitness(errors)));
        await witness.Ask<string>("ready", Patience);
        var reading = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var failed = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        var group = Raft.Get(system).Start(Props.Create(() => new EndlessReader(reading, failed)),
            RaftSettings.Create(system));
        await group.Client.Propose(new Increase(1), Patience);
        await group.Client.Backup(cluster.FileNamed("flushed"), timeout: Patience);
        await group.Client.Query<int>(new HowMany(), timeout: Patience);
        using var caller = new CancellationTokenSource();
        var endless = group.Client.Query<int>(new ReadForever(), timeout: Patience, cancellationToken: caller.Token);
        await reading.Task.WaitAsync(Patience);

        await group.Stop().WaitAsync(Patience);

        (await failed.Task.WaitAsync(Patience)).Message.ShouldContain("is closed");
        await caller.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => endless);
        await witness.Ask<string>("all is seen", Patience);
        errors.ShouldBeEmpty();
    }

    public sealed record ReadForever;

    sealed class EndlessReader : TransactionalStateMachine
    {
        public EndlessReader(TaskCompletionSource reading, TaskCompletionSource<Exception> failed)
        {
            var rows = Table<int, long>("rows");
            Command((Increase increase) => rows[0] = rows[1] = increase.By);
            Query((HowMany _) => rows.Count);
            Query((ReadForever _) =>
            {
                reading.SetResult();
                try
                {
                    while (rows[0] == rows[1]) Thread.Yield();
                }
                catch (Exception cause)
                {
                    failed.SetResult(cause);
                }

                return 0;
            });
        }
    }

    sealed class ErrorWitness : ReceiveActor
    {
        public ErrorWitness(ConcurrentQueue<Exception?> errors)
        {
            Context.System.EventStream.Subscribe(Self, typeof(Error));
            Receive<Error>(error => errors.Enqueue(error.Cause));
            Receive<string>(text => Sender.Tell(text));
        }
    }

    sealed class QuiescenceWatch : INodeObserver
    {
        volatile bool _isQuiescent;

        public bool IsQuiescent => _isQuiescent;

        public void Joined(RaftCore core) => _isQuiescent = false;

        public void Stored(AppendToLog stored)
        {
        }

        public void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects) =>
            _isQuiescent = core.State.Quiescence.IsQuiescent;
    }

    sealed class Witness : ReceiveActor
    {
        public Witness(ConcurrentQueue<string> errors, TaskCompletionSource ended)
        {
            Context.System.EventStream.Subscribe(Self, typeof(Error));
            Context.System.EventStream.Subscribe(Self, typeof(RemotingShutdownEvent));
            Receive<Error>(error => errors.Enqueue($"{error.LogSource}: {error.Cause?.Message}"),
                error => error.Cause is RemoteTransportException);
            Receive<RemotingShutdownEvent>(_ => ended.TrySetResult());
            Receive<string>(text => Sender.Tell(text));
        }
    }
}
