using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Workloads;
using static AkkaRaft.Benchmarks.Bars.WorkloadsPlan;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>The rows of one part of <see cref="WorkloadsBar"/>. Only another build as the peer has goals.</summary>
/// <remarks>Each round has the figure of this build, and then that of the peer if there is one.</remarks>
internal sealed class WorkloadsReport(List<BarResult> results, string? peer)
{
    /// <summary>Reports the median of a figure for which less is better, and which should not grow.</summary>
    public void AddCost(string work, IReadOnlyList<double[]> rounds) => Add(work, rounds, 1 + Tolerance, isCost: true);

    /// <summary>Reports the median of a figure that has no goal.</summary>
    public void AddFigure(string work, IReadOnlyList<double[]> rounds) => Add(work, rounds, null, isCost: false);

    /// <param name="plan">The part.</param>
    /// <param name="callers">The number of transactions in flight.</param>
    /// <param name="rounds">The stores' turns.</param>
    /// <param name="floors">The floor's microseconds in each round, or none.</param>
    public void AddTurns(WorkloadsPlan plan, int callers, IReadOnlyList<Turn[]> rounds, IReadOnlyList<double> floors)
    {
        var work = $"{plan.Title}, {callers} in flight";
        var goals = callers == plan.InFlight[^1] ? plan : null;
        AddTotal($"{work}: transactions/s", rounds, turn => turn.Rate, goals?.RateGoal ?? 1 - Tolerance);
        AddCost($"{work}: p99 ms", [.. rounds.Select(round => Array.ConvertAll(round, turn => turn.P99Milliseconds))]);
        AddTotal($"{work}: ms of the slowest transaction", rounds, turn => turn.SlowestMilliseconds,
            goals?.SlowestGoal, isCost: true);
        AddTotal($"{work}: transactions per CPU second of all servers", rounds, turn => turn.Done / turn.Cpu.All, null);

        // PostgreSQL has no such figures, and neither has a turn in which the leader has changed.
        var builds = peer == RaftStore.OtherTitle ? 2 : 1;
        var steady = rounds.Index().Where(round => round.Item.Take(builds).All(turn => turn.Cpu.Leader is not null))
            .Select(round => (round.Index, Turns: round.Item[..builds])).ToList();
        if (steady.Count == 0)
        {
            results.Add(new($"{work}: CPU of the leader", "none", "unknown: the leader changed in each round", null));
            return;
        }

        Turn[][] turns = [.. steady.Select(round => round.Turns)];
        AddTotal($"{work}: CPU µs of the leader's process for a transaction", turns,
            turn => turn.MicrosecondsEach(turn.Cpu.Leader!.Process), goals?.MachineGoal is null ? null : 1,
            isCost: true);
        AddTotal($"{work}: transactions per CPU second of the leader's state machine", turns,
            turn => turn.Done / turn.Cpu.Leader!.Machine, goals?.MachineGoal);
        for (var build = 0; build < builds && floors.Count > 0; build++)
        {
            results.Add(BarResult.Beside("the same handlers on dictionaries",
                $"{work}: CPU µs of the leader's state machine for a transaction{(build == 0 ? "" : $" in {peer}")}",
                null, [.. steady.Select(round => (MachineMicroseconds(round.Turns[build]), floors[round.Index]))]));
        }

        static double MachineMicroseconds(Turn turn) => turn.MicrosecondsEach(turn.Cpu.Leader!.Machine);
    }

    // The goal is judged by totals, because a median would hide the turns that have a flush or a snapshot.
    void AddTotal(string work, IReadOnlyList<Turn[]> rounds, Func<Turn, double> figure, double? goal,
        bool isCost = false)
    {
        double[] totals = [.. rounds[0].Select((_, i) => figure(Turn.Total([.. rounds.Select(round => round[i])])))];
        var byRound = Spread.Of([.. rounds.Select(round =>
            round is [var ours, var theirs] ? figure(ours) / figure(theirs) : figure(round[0]))])!;
        results.Add(totals is [var mine, var other]
            ? Beside(work, [(mine, other)], goal, isCost) with
            {
                Seen = BarRun.Text($"{mine:0.##} versus {other:0.##}; {mine / other:0.00} x; by round {byRound.Times}"),
            }
            : new(work, "none", BarRun.Text($"{totals[0]:0.##}; by round {byRound}"), null));
    }

    void Add(string work, IReadOnlyList<double[]> rounds, double? goal, bool isCost) =>
        results.Add(rounds[0].Length == 2
            ? Beside(work, [.. rounds.Select(round => (round[0], round[1]))], goal, isCost)
            : new(work, "none", $"{Spread.Of([.. rounds.Select(round => round[0])])}", null));

    BarResult Beside(string work, IReadOnlyList<(double, double)> rounds, double? goal, bool isCost) =>
        BarResult.Beside(peer!, work, peer == RaftStore.OtherTitle ? goal : null, rounds, isCost);
}
