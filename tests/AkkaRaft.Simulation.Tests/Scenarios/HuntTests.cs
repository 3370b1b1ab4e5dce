using AkkaRaft.Simulator;
using AkkaRaft.TestKit.Scenarios;

namespace AkkaRaft.Simulation.Tests.Scenarios;

/// <summary>Randomized runs with fixed seeds. The AKKARAFT_HUNT_* variables are for mutants.</summary>
[Trait("Category", "Hunt")]
public sealed class HuntTests(ITestOutputHelper output)
{
    /// <summary>Enough for each rare fault to happen.</summary>
    const int ManyRuns = 500;

    /// <summary>
    /// A hunt ends with the round in which every required event has occurred, usually the first. A round may lack one
    /// by chance: for example, some seeds keep format 1, which has no archive. The limit is high enough that only a bug
    /// reaches it.
    /// </summary>
    const int MostRounds = 20;

    static readonly int FewestRounds = PropertyHunt.IsLong ? 3 : 1;

    static readonly (string Machine, string Faults)[] Hunted =
    [
        ("tables", nameof(Faults.All)), ("tables", nameof(Faults.Upgrades)),
        ("actions", nameof(Faults.All)), ("actions", nameof(Faults.Recoveries)),
        ("coordination", nameof(Faults.All)), ("coordination", nameof(Faults.Recoveries)),
        ("tables-on-disk", nameof(Faults.All)), ("actions-on-disk", nameof(Faults.Recoveries)),
        ("map", nameof(Faults.All)), ("map", nameof(Faults.Members)),
        ("map", nameof(Faults.Recoveries)), ("map", nameof(Faults.Upgrades)),
        ("register", nameof(Faults.All)), ("counter", nameof(Faults.All)),
        ("map", nameof(Faults.Network)), ("map", nameof(Faults.Disk)), ("map", "Joins"),
        ("bank", nameof(Faults.All)), ("bank-on-disk", nameof(Faults.Members)),
        ("reminders", nameof(Faults.Recoveries)), ("switch", nameof(Faults.Upgrades)),
    ];

    [Fact, Trait("Category", "Properties")]
    public void No_seed_breaks_a_cluster()
    {
        if (Simulate.Number("AKKARAFT_HUNT_SEEDS") is { } count)
        {
            HuntFixedSeeds((long)count);
            return;
        }

        var (total, seed) = (new RunCounters(), HuntSeeds.First(output));
        for (var round = 1; round <= MostRounds && (round <= FewestRounds || Missing(total).Count > 0); round++)
        {
            foreach (var (machine, faults) in Hunted)
            {
                var counters = RunnerOf(machine, faults).Run(++seed, 1);
                output.WriteLine($"hunt: {machine}, {faults}, seed {seed}: {counters}");
                total.Add(counters);
            }
        }

        output.WriteLine($"hunt: together: {total}");
        Missing(total).ShouldBeEmpty();
    }

    [Theory, Trait("Category", "Properties"), Slow]
    [InlineData("map", nameof(Faults.All)), InlineData("tables", nameof(Faults.Upgrades))]
    [InlineData("actions-on-disk", nameof(Faults.Recoveries)), InlineData("coordination", nameof(Faults.Members))]
    [InlineData("bank-on-disk", nameof(Faults.All)), InlineData("switch-actions", nameof(Faults.Upgrades))]
    public void No_seed_folds_another_state_than_the_group_had(string machine, string faults)
    {
        var (folds, seed) = (0L, HuntSeeds.First(output));
        for (var round = 1; round <= MostRounds && (round <= FewestRounds || folds < 2); round++)
            folds += RunnerOf($"{machine}-archived", faults).Run(++seed, 1).Folds;

        folds.ShouldBePositive();
    }

    [Theory, Trait("Category", "Properties"), Slow]
    [InlineData("bank", nameof(Faults.All)), InlineData("reminders-on-disk", nameof(Faults.All))]
    [InlineData("switch-on-disk", nameof(Faults.Upgrades)), InlineData("switch-actions", nameof(Faults.Upgrades))]
    public void No_seed_breaks_a_group_whose_handlers_differ_by_node(string machine, string faults)
    {
        if (Simulate.Number("AKKARAFT_HUNT_SEEDS") is not null) return;
        var total = RunnerOf(machine, faults).Run(1, 3);

        total.Transactions.ShouldBePositive();
        total.FailedCommands.ShouldBePositive();
        total.Crashes.ShouldBePositive();
        (total.TimersFired + total.RepeatedKeys).ShouldBePositive();
    }

    [Theory, Trait("Category", "Properties"), Slow]
    [InlineData("migration", nameof(Faults.Upgrades)), InlineData("migration-on-disk-archived", nameof(Faults.All))]
    public void No_seed_breaks_a_group_whose_steps_throw_hang_and_differ_by_node(string machine, string faults)
    {
        if (Simulate.Number("AKKARAFT_HUNT_SEEDS") is not null) return;
        var (total, seed) = (new RunCounters(), HuntSeeds.First(output));
        while (total.Runs < ManyRuns && !HasSeenAll()) total.Add(RunnerOf(machine, faults).Run(++seed, 1));

        HasSeenAll().ShouldBeTrue($"{total}");

        bool HasSeenAll() => total is { FailedMigrations: > 0, StepHangs: > 0, Rollbacks: > 0, VersionsRaised: > 0 };
    }

    [Theory, Trait("Category", "Properties"), Slow]
    [InlineData("indexes", nameof(Faults.Upgrades)), InlineData("indexes-on-disk-archived", nameof(Faults.Recoveries))]
    public void No_seed_makes_an_index_differ_from_its_rows(string machine, string faults)
    {
        if (Simulate.Number("AKKARAFT_HUNT_SEEDS") is not null) return;
        var (total, seed) = (new RunCounters(), HuntSeeds.First(output));
        while (total.Runs < ManyRuns && !HasSeenAll()) total.Add(RunnerOf(machine, faults).Run(++seed, 1));

        HasSeenAll().ShouldBeTrue($"{total}");

        bool HasSeenAll() => total is { Runs: >= 3, IndexSlices: > 0, ExpirySlices: > 0, Rollbacks: > 0 };
    }

    [Theory, Trait("Category", "Properties"), Slow]
    [InlineData("bank-actors", nameof(Faults.Network)), InlineData("indexes-actors", nameof(Faults.Upgrades))]
    [InlineData("map-actors", nameof(Faults.All)), InlineData("bank-actors", nameof(Faults.Calm))]
    public void No_seed_reorders_the_commands_of_an_actor(string machine, string faults)
    {
        if (Simulate.Number("AKKARAFT_HUNT_SEEDS") is not null) return;

        RunnerOf(machine, faults).Run(HuntSeeds.First(output), 2).ActorMessages.ShouldBePositive();
    }

    [Theory, Trait("Category", "Properties"), Slow]
    [InlineData("vault", nameof(Faults.Upgrades)), InlineData("vault-on-disk", nameof(Faults.All))]
    public void No_seed_leaves_purged_data_in_a_file(string machine, string faults)
    {
        if (Simulate.Number("AKKARAFT_HUNT_SEEDS") is not null) return;

        RunnerOf(machine, faults).Run(HuntSeeds.First(output), 3).Crashes.ShouldBePositive();
    }

    [Theory, Trait("Category", "Properties"), Slow]
    [InlineData("market", nameof(Faults.Network)), InlineData("market-on-disk", nameof(Faults.Upgrades))]
    public void No_seed_hides_a_write_from_a_watcher_or_repeats_an_event(string machine, string faults)
    {
        if (Simulate.Number("AKKARAFT_HUNT_SEEDS") is not null) return;

        var total = RunnerOf(machine, faults).Run(HuntSeeds.First(output), 4);

        total.WatchedAnswers.ShouldBePositive();
        total.EventsProjected.ShouldBePositive();
    }

    /// <summary>One disk is wiped in six runs of changing members: too few for a short hunt.</summary>
    [Fact, Trait("Category", "Properties"), Slow]
    public void Rare_faults_happen_too()
    {
        if (Simulate.Number("AKKARAFT_HUNT_SEEDS") is not null) return;
        // No earlier seed refuses a wiped disk.
        Until(nameof(Faults.Members), total => total.DisksWiped > 0 && total.WipedRefused > 0,
            first: PropertyHunt.IsLong ? 1UL : 25);
        Until(nameof(Faults.Upgrades), total => total.TooOld > 0 && total.VersionsRaised > 0);
        Until(nameof(Faults.All), total => total.Repairs > 0);

        static void Until(string faults, Func<RunCounters, bool> seen, ulong first = 1)
        {
            var total = new RunCounters();
            new SeedRunner(Simulate.Defined(Hunts.Of("map", Hunts.Profiles[faults])), "hunt")
            {
                Ended = run => total.Add(run.Counters),
                MustStop = () => seen(total),
                ReplayCommand = seed => Hunt.ReplayCommand("map", faults, seed),
            }.Run(first, ManyRuns);
            seen(total).ShouldBeTrue($"{faults}: {total}");
        }
    }

    [Theory, InlineData("tables"), InlineData("bank-on-disk-archived"), InlineData("reminders-archived"), Slow]
    public void Groups_of_the_previous_format_switch_under_faults(string machine)
    {
        var hasSwitched = false;
        new SeedRunner(Simulate.Defined(Hunts.Of(machine, Hunts.Profiles[nameof(Faults.Upgrades)])), "hunt")
        {
            Ended = run => hasSwitched |= run.Plan.UpgradesLibrary
                && run.Counters.FormatsUnderFaults == ((1 << (Formats.Newest - 1)) | (1 << Formats.Newest)),
            MustStop = () => hasSwitched,
            ReplayCommand = seed => Hunt.ReplayCommand(machine, nameof(Faults.Upgrades), seed),
        }.Run(1, ManyRuns);

        hasSwitched.ShouldBeTrue();
    }

    /// <summary>The required events that have not occurred.</summary>
    static List<string> Missing(RunCounters total)
    {
        (string What, bool IsMet)[] events =
        [
            ("elections beyond each run's first", total.Elections > total.Runs),
            ("crashes", total.Crashes > 0),
            ("local operations", total.LocalOperations > 0),
            ("state machine stalls", total.StateMachineStalls > 0),
            ("state machine hangs", total.StateMachineHangs > 0),
            ("stopped handlers", total.StoppedHandlers > 0),
            ("handlers that threw on one replica", total.InjectedHandlerFailures > 0),
            ("cuts", total.Cuts > 0),
            ("duplicated messages", total.MessagesDuplicated > 0),
            ("failed writes", total.WritesFailed > 0),
            ("more snapshots than runs", total.SnapshotsTaken > total.Runs),
            ("installed snapshots", total.SnapshotsInstalled > 0),
            ("transfers", total.TransfersDone > 0),
            ("recoveries", total.Recoveries > 0),
            ("bootstraps", total.Bootstraps > 0),
            ("upgrades", total.Upgrades > 0),
            ("failed commands", total.FailedCommands > 0),
            ("large commands", total.LargeCommands > 0),
            ("transactions", total.Transactions > 0),
            ("state checks", total.StateChecks > 0),
            ("reconfigurations beyond the initial members' storages", total.Reconfigurations > total.Runs),
        ];
        return [.. events.Where(one => !one.IsMet).Select(one => one.What)];
    }

    static void HuntFixedSeeds(long count)
    {
        try
        {
            var faults = Environment.GetEnvironmentVariable("AKKARAFT_HUNT_FAULTS") ?? nameof(Faults.All);
            var machines = Environment.GetEnvironmentVariable("AKKARAFT_HUNT_MACHINES") ?? "map,tables";
            foreach (var profile in faults.Split(','))
                foreach (var machine in machines.Split(',')) RunnerOf(machine, profile).Run(1, count);
        }
        catch (SimulationFailedException failed)
        {
            throw new InvalidOperationException($"seed {failed.Seed} of {count}: {failed.Problem}", failed);
        }
    }

    static SeedRunner RunnerOf(string machine, string faults) =>
        new(Simulate.Defined(Hunts.Of(machine, Hunts.Profiles[faults])), "hunt")
        {
            ReplayCommand = seed => Hunt.ReplayCommand(machine, faults, seed),
        };
}
