using System.CommandLine;

namespace AkkaRaft.Samples.ClusterLauncher.Measuring;

internal static class MeasuringCommands
{
    const int Nodes = 3;

    public static IEnumerable<Command> OfSnapshots()
    {
        yield return Snapshots();
        yield return LongRun();
        yield return BigState();
    }

    static Command Snapshots()
    {
        var megabytes = AtLeast("--megabytes", "The state size, in 10^6 bytes.", "N", 500, 10);
        var seconds = AtLeast("--seconds", "How long to measure writes before the snapshots.", "N", 30, 5);
        var rate = AtLeast("--rate", "Small writes per second.", "N", 200, 1);
        var command = new Command("snapshots",
            "Measures write latency before and while a follower, then the leader, takes a snapshot of a large state.")
            { megabytes, seconds, rate };
        command.SetAction((parsed, cancellationToken) =>
        {
            var measure = new SnapshotLatency(parsed.GetValue(megabytes), parsed.GetValue(seconds),
                parsed.GetValue(rate));
            return Launcher.Measure(Nodes, measure.Cluster, measure.Run, cancellationToken);
        });
        return command;
    }

    static Command LongRun()
    {
        var entries = AtLeast("--entries", "The minimum total number of entries to write.", "N", 10_000_000, 1000);
        var away = AtLeast("--away", "How many of them to write while a node is down.", "N", 5_000_000, 1);
        var command = new Command("long-run", "Measures disk and memory use over many entries, and how a node catches "
            + "up under full load, at its first start and after downtime.") { entries, away };
        command.SetAction((parsed, cancellationToken) =>
        {
            var run = new LongRun(parsed.GetValue(entries), parsed.GetValue(away));
            return Launcher.Measure(Nodes, run.Cluster, run.Run, cancellationToken);
        });
        return command;
    }

    static Command BigState()
    {
        var megabytes = AtLeast("--megabytes", "The state size, in 2^20 bytes.", "N", 1024, 16);
        var command = new Command("big-state", "Measures the memory use of nodes that take, restore and send "
            + "snapshots of a large state, with the heap limited to the state plus 400 MB.") { megabytes };
        command.SetAction((parsed, cancellationToken) =>
        {
            var measure = new BigState(parsed.GetValue(megabytes));
            return Launcher.Measure(Nodes, measure.Cluster, measure.Run, cancellationToken);
        });
        return command;
    }

    static Option<int> AtLeast(string name, string description, string helpName, int byDefault, int least)
    {
        var option = new Option<int>(name)
            { Description = description, HelpName = helpName, DefaultValueFactory = _ => byDefault };
        option.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() < least) result.AddError($"{name} must be at least {least}.");
        });
        return option;
    }
}
