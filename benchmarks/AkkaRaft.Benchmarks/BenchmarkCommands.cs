using System.CommandLine;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.DotNext;
using AkkaRaft.Benchmarks.Contenders.Kommander;
using AkkaRaft.Benchmarks.Contenders.Libraries;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Contenders.Today;
using AkkaRaft.Benchmarks.Floors;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Tool;
using BenchmarkDotNet.Running;
using static AkkaRaft.Benchmarks.Comparing.ComparingCommands;

namespace AkkaRaft.Benchmarks;

internal static class BenchmarkCommands
{
    public static RootCommand Root() =>
        new("Compares AkkaRaft with its alternatives.") { Compare(), FailOvers(), Micro(), One(), Client(), Node(),
        DotNextNode(), Floors(), FloorProcess(), TodayNode(),
        KommanderNode(), Bars.BarCommands.Bar() };

    static Command Micro()
    {
        var options = new Argument<string[]>("options") { Arity = ArgumentArity.ZeroOrMore };
        var command = new Command("micro",
            "Runs the micro-benchmarks of the rules; what follows -- goes to BenchmarkDotNet.") { options };
        command.SetAction(parsed =>
        {
            // A process of its own would need a build, which fails if artifacts/mutants has copies of this project.
            var words = parsed.GetValue(options)!;
            var summaries = BenchmarkSwitcher.FromAssembly(typeof(BenchmarkCommands).Assembly)
                .Run(words.Any(word => word is "-i" or "--inProcess") ? words : [.. words, "--inProcess"]);
            return summaries.Any(summary => summary.Reports.Any(report => !report.Success)) ? 1 : ExitCodes.Done;
        });
        return command;
    }

    static Command One()
    {
        var name = new Argument<string>("contender");
        var inFlight = new Option<int[]>("--in-flight") { DefaultValueFactory = _ => [1, 16, 100, 1000],
            AllowMultipleArgumentsPerToken = true, Description = "Operations in flight at any time." };
        var rate = new Option<double>("--rate")
            { Description = "Operations that begin in a second; 0 for a closed loop." };
        var reads = new Option<bool>("--reads") { Description = "Reads instead of writes." };
        var kind = new Option<LoadKind>("--kind") { Description = "HandOver and Notify: coordination and etcd only." };
        var bytes = new Option<int>("--bytes")
            { DefaultValueFactory = _ => LoadRequest.ValueBytes, Description = "The size of each value." };
        var inside = new Option<bool>("--inside")
            { Description = "From the leader's process instead of a client's own." };
        var warmUp = new Option<double>("--warm-up") { DefaultValueFactory = _ => 10,
            Description = "Seconds that are not measured, for the first load; the others get a fifth." };
        var seconds = new Option<double>("--seconds")
            { DefaultValueFactory = _ => 5, Description = "Seconds that are measured." };
        var nodes = new Option<int>("--nodes") { DefaultValueFactory = _ => 3, Description = "How many nodes." };
        var folder = new Option<string>("--folder")
            { DefaultValueFactory = _ => Path.GetTempPath(), Description = "On the disk that is measured." };
        var command = new Command("one", "Puts loads on one contender, one after the other, to see where it stands.")
            { name, inFlight, rate, reads, kind, bytes, inside, warmUp, seconds, nodes, folder };
        command.SetAction((parsed, _) =>
            OneContender.Run(AllContenders.Named(parsed.GetValue(name)!),
            Path.Combine(parsed.GetValue(folder)!, $"akkaraft-bench-{Guid.NewGuid():n}"), parsed.GetValue(nodes),
            [.. parsed.GetValue(inFlight)!.Select((count, place) => new LoadRequest(
                parsed.GetValue(reads) ? LoadKind.Read : parsed.GetValue(kind), count, parsed.GetValue(rate),
                TimeSpan.FromSeconds(parsed.GetValue(warmUp) / (place == 0 ? 1 : 5)),
                TimeSpan.FromSeconds(parsed.GetValue(seconds)))
                { Bytes = parsed.GetValue(bytes) })], parsed.GetValue(inside)));
        return command;
    }

    static Command Client()
    {
        var name = new Argument<string>("contender");
        var endpoints = new Argument<string>("endpoints");
        var settings = new Argument<string>("settings") { DefaultValueFactory = _ => "" };
        var command = new Command("client", "A client in a process of its own; started by the others.")
            { name, endpoints, settings };
        command.Hidden = true;
        command.SetAction((parsed, _) =>
        {
            var contender = AllContenders.Named(parsed.GetValue(name)!);
            if (contender is RaftContender && parsed.GetValue(settings) is { Length: > 0 } hocon)
                contender = new RaftContender(settings: hocon);
            return WorkerProgram.Client(contender, parsed.GetValue(endpoints)!);
        });
        return command;
    }

    static Command Node()
    {
        var id = new Argument<string>("id");
        var endpoints = new Argument<string>("endpoints");
        var folder = new Argument<string>("folder");
        var settings = new Argument<string>("settings");
        var command = new Command("node", "A node of ours; started by the others.") { id, endpoints, folder, settings };
        command.Hidden = true;
        command.SetAction((parsed, _) =>
            RaftNodeProgram.Run(parsed.GetValue(id)!, parsed.GetValue(endpoints)!, parsed.GetValue(folder)!,
            parsed.GetValue(settings)!));
        return command;
    }

    static Command DotNextNode()
    {
        var followersFlush = new Argument<bool>("followers-flush");
        var lower = new Argument<int>("lower-election-timeout");
        var upper = new Argument<int>("upper-election-timeout");
        var own = new Argument<string>("node");
        var command = new Command(DotNextNodeProgram.Command, "A node of dotNext; started by the others.")
            { followersFlush, lower, upper, own };
        command.Hidden = true;
        command.SetAction((parsed, _) => DotNextNodeProgram.Run(LibraryNode.Parse(parsed.GetValue(own)!),
            parsed.GetValue(followersFlush), parsed.GetValue(lower), parsed.GetValue(upper)));
        return command;
    }

    static Command KommanderNode()
    {
        var own = new Argument<string>("node");
        var command = new Command(KommanderNodeProgram.Command, "A node of Kommander; started by the others.") { own };
        command.Hidden = true;
        command.SetAction((parsed, _) => KommanderNodeProgram.Run(LibraryNode.Parse(parsed.GetValue(own)!)));
        return command;
    }

    static Command Floors()
    {
        var warmUp = new Option<double>("--warm-up")
            { DefaultValueFactory = _ => 2, Description = "Seconds that are not measured, for each floor." };
        var seconds = new Option<double>("--seconds")
            { DefaultValueFactory = _ => 3, Description = "Seconds that are measured." };
        var folder = new Option<string>("--folder")
            { DefaultValueFactory = _ => Path.GetTempPath(), Description = "On the disk that is measured." };
        var command = new Command("floors",
            "Measures what nothing durable and nothing over Akka.Remote can be better than.")
            { warmUp, seconds, folder };
        command.SetAction((parsed, _) =>
            AllFloors.Print(Path.Combine(parsed.GetValue(folder)!, $"akkaraft-floors-{Guid.NewGuid():n}"),
            new FloorTime(TimeSpan.FromSeconds(parsed.GetValue(warmUp)),
            TimeSpan.FromSeconds(parsed.GetValue(seconds)))));
        return command;
    }

    static Command FloorProcess()
    {
        var kind = new Argument<string>("kind");
        var arguments = new Argument<string[]>("arguments") { Arity = ArgumentArity.ZeroOrMore };
        var command = new Command(FloorProgram.Command,
            "A process that a floor is measured with; started by the others.") { kind, arguments };
        command.Hidden = true;
        command.SetAction((parsed, _) => FloorProgram.Run(parsed.GetValue(kind)!, parsed.GetValue(arguments)!));
        return command;
    }

    static Command TodayNode()
    {
        var contender = new Argument<string>("contender");
        var place = new Argument<int>("place");
        var endpoints = new Argument<string>("endpoints");
        var folder = new Argument<string>("folder");
        var command = new Command(TodayNodeProgram.Command, "A node with Akka.Cluster; started by the others.")
            { contender, place, endpoints, folder };
        command.Hidden = true;
        command.SetAction((parsed, _) =>
            TodayNodeProgram.Run(parsed.GetValue(contender)!, parsed.GetValue(place), parsed.GetValue(endpoints)!,
            parsed.GetValue(folder)!));
        return command;
    }
}
