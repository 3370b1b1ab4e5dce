using Akka.Actor;
using AkkaRaft.Consensus;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>The CPU time of a command that changes a row: in a tracked table, and with a write-back.</summary>
/// <remarks>Only the leader's evaluation is measured. Log and network cost the same, and would hide the difference.
/// </remarks>
internal sealed class TrackingBar : IDisposable
{
    const int Rows = 10_000;
    const int Batch = 100;

    static readonly LogMoment s_moment = new(Formats.Newest, TimeSpan.Zero);

    readonly HostedMachine _machine;
    readonly Candidate[][] _batches;

    TrackingBar(ActorSystem system, bool isTracked, Uri? site)
    {
        var codec = new MachineCodec(PayloadTypes.Get(system));
        _machine = new HostedMachine(system, () => new Bank(isTracked, site), new StartMachine(codec));
        Apply(new NoOpEntry(Basis.First, default) { Moment = s_moment, Seed = 1, IsTransactional = true });
        Apply(Proposals.EntryOf(Evaluate([Of(new OpenAll())]).Single(), Basis.First, Basis.Time, s_moment));
        _batches = [.. Enumerable.Range(0, Rows).Select(i => Of(new Deposit(i * 7919 % Rows, 5))).Chunk(Batch)];

        Candidate Of(object command) => new(new Proposal(1, codec.Encode(command, Formats.Newest)));
    }

    BatchBasis Basis =>
        new(new EntryId(_machine.Machine.Replicated.Applied.Next, new Term(1)), DateTimeOffset.UnixEpoch, s_moment);

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run)
    {
        var system = ActorSystem.Create("tracking");
        try
        {
            return
            [
                Compare(run, system, "CPU microseconds of a tracked change", goal: 1.1, site: null),
                Compare(run, system, "the same if a member has a converter", goal: null, new Uri("urn:ann")),
            ];
        }
        finally
        {
            await system.Terminate();
        }
    }

    public void Dispose() => _machine.Dispose();

    static BarResult Compare(BarRun run, ActorSystem system, string work, double? goal, Uri? site)
    {
        using TrackingBar tracked = new(system, isTracked: true, site), untracked = new(system, isTracked: false, site);
        List<(double, double)> rounds = [];
        // The rounds before the first are for the JIT.
        for (var round = -2; round <= run.Rounds; round++)
        {
            var (ours, peer, passes) = (0.0, 0.0, 0);
            for (; (ours + peer) * Rows <= run.Measured.TotalMicroseconds; passes++)
                (ours, peer) = (ours + tracked.Pass(), peer + untracked.Pass());
            if (round < 1) continue;
            rounds.Add((ours / passes, peer / passes));
            run.Say($"round {round}: {ours / passes:0.00} us tracked, {peer / passes:0.00} us with a write-back");
        }

        return BarResult.Beside("a write-back", work, goal, rounds, isLatency: true);
    }

    /// <summary>Changes each row once, and returns the CPU microseconds per command.</summary>
    double Pass()
    {
        var before = Environment.CpuUsage.TotalTime;
        var commands = _batches.Sum(batch => Evaluate(batch).Count);
        return (Environment.CpuUsage.TotalTime - before).TotalMicroseconds / commands;
    }

    List<Proposal> Evaluate(Candidate[] candidates)
    {
        var batch = _machine.Run(replica =>
            replica.Evaluator.Evaluate(new EvaluateBatch(Basis, [], candidates, EvaluationRules.Unfragmented)));
        return batch.Failures.IsEmpty ? batch.Entries
            : throw new InvalidOperationException("A command of the benchmark failed.", batch.Failures[0].Cause);
    }

    void Apply(LogEntry entry) =>
        _machine.Run(replica => replica.Entries.Apply([new CommittedEntry(entry, WantsResult: false)]));

    sealed record OpenAll;

    sealed record Deposit(int Id, decimal Amount);

    sealed record Account(int Id, string Owner, DateTimeOffset Opened, List<string> Tags, Uri? Site)
    {
        public decimal Balance { get; set; }
    }

    sealed class Bank : TransactionalStateMachine
    {
        public Bank(bool isTracked, Uri? site)
        {
            var accounts = isTracked ? Table("accounts", (Account one) => one.Id) : Table<int, Account>("accounts");
            Command((OpenAll _) =>
            {
                for (var id = 0; id < Rows; id++)
                    accounts[id] = new Account(id, $"owner {id}", Clock.GetUtcNow(), ["private", "online"], site);
            });
            Command((Deposit deposit) =>
            {
                var account = accounts[deposit.Id];
                account.Balance += deposit.Amount;
                if (!isTracked) accounts[deposit.Id] = account;
            });
        }
    }
}
