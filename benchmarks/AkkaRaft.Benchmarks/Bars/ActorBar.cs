using System.Diagnostics;
using Akka.Actor;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>One actor that tells commands to the group's actor, beside as many concurrent calls of Propose.</summary>
internal static class ActorBar
{
    const int InFlight = 100;

    /// <summary>These rounds are for the JIT.</summary>
    const int WarmUpRounds = 5;

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run) =>
    [
        await Compare(run, TransactionalLedger.Name, "commands/s of one sender, 100 in flight", goal: 0.6),
        await Compare(run, DeterministicLedger.Name, "the same with a deterministic machine", goal: 0.6),
    ];

    static async Task<BarResult> Compare(BarRun run, string machine, string work, double goal)
    {
        var folder = Directory.CreateDirectory(Path.Combine(run.Folder, machine)).FullName;
        await using var cluster = (RaftCluster)await new RaftContender(settings: $"bench.machine = {machine}")
            .Start(folder, nodes: 3);
        List<(double, double)> rounds = [];
        for (var round = 1 - WarmUpRounds; round <= run.Rounds; round++)
        {
            var told = await Tell(cluster.Client, run.Measured);
            var proposed = await Propose(cluster.Client, run.Measured);
            if (round < 1) continue;
            rounds.Add((told, proposed));
            run.Say($"round {round}: {told:0} commands/s through the actor, {proposed:0} with Propose");
        }

        return BarResult.Beside("Propose", work, goal, rounds);
    }

    static async Task<double> Propose(RaftClient client, TimeSpan time)
    {
        var (watch, sent) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, InFlight).Select(async _ =>
        {
            while (watch.Elapsed < time)
                await client.Propose(Ledger.DepositTo(Interlocked.Increment(ref sent) % LoadRequest.Keys));
        }));
        return sent / watch.Elapsed.TotalSeconds;
    }

    static Task<double> Tell(RaftClient client, TimeSpan time)
    {
        var rate = new TaskCompletionSource<double>(TaskCreationOptions.RunContinuationsAsynchronously);
        client.Channel.System.ActorOf(Props.Create(() => new Teller(client.ActorRef, time, rate)));
        return rate.Task;
    }

    /// <summary>Sends a command for each reply.</summary>
    sealed class Teller(IActorRef group, TimeSpan time, TaskCompletionSource<double> rate) : UntypedActor
    {
        readonly Stopwatch _watch = Stopwatch.StartNew();
        int _sent;
        int _answered;

        protected override void PreStart()
        {
            while (_sent < InFlight) Send();
        }

        protected override void OnReceive(object message)
        {
            if (message is Status.Failure failure) rate.TrySetException(failure.Cause);
            if (_watch.Elapsed < time) Send();
            if (++_answered < _sent) return;
            rate.TrySetResult(_answered / _watch.Elapsed.TotalSeconds);
            Context.Stop(Self);
        }

        void Send() => group.Tell(Ledger.DepositTo(_sent++ % LoadRequest.Keys));
    }
}
