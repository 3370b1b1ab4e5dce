using System.CommandLine;
using AkkaRaft.Benchmarks.DataCare;
using AkkaRaft.Tool;

namespace AkkaRaft.Benchmarks.Bars;

internal static class BarCommands
{
    public static Command Bar() =>
        new("bar", "Measures one feature, and prints its goal, its result, and whether the goal is met.") { Recovery(),
            Snapshot(), Sizes(), Tls(), Roles(), Tables(), Actions(), Coordination(), Leases(), Builds(), Idle(),
            Groups(), Persistence(), LargeJournal(), Allocations(), Kommander(), Delay(), LargeValues(), Template(),
            Archive(), Overload(), Embedded(), Actor(), Workloads(), Watches(),
            Transactions(), Tracking(), Indexes(), Data(), FailOver(), Speed(), Process() };

    static Command Recovery()
    {
        var entries = new Option<int>("--entries")
            { DefaultValueFactory = _ => OwnBar.RecoveryEntries, Description = "Entries of 256 bytes in the log." };
        var perEvent = new Option<int>("--per-event") { DefaultValueFactory = _ => OwnBar.RecoveryPerEvent,
            Description = "The most entries in an event of the journal." };
        return New(OwnBar.Recovery, "Starts a node on a long log: how long until it serves.", [entries, perEvent],
            (run, parsed) => RecoveryBar.Measure(run, parsed.GetValue(entries), parsed.GetValue(perEvent)));
    }

    static Command Snapshot()
    {
        var megabytes = new Option<int>("--megabytes")
            { DefaultValueFactory = _ => OwnBar.SnapshotMegabytes, Description = "The state, in million bytes." };
        var rate = new Option<double>("--rate") { DefaultValueFactory = _ => OwnBar.SnapshotRate,
            Description = "Writes that begin in a second meanwhile." };
        var settings = Settings();
        return New(OwnBar.Snapshot, "Adds an empty learner to three nodes with a big state: how long the installation takes, and how it affects writes.", [megabytes, rate, settings],
            (run, parsed) => SnapshotBar.Measure(run, parsed.GetValue(megabytes), parsed.GetValue(rate),
            parsed.GetValue(settings)!));
    }

    static Option<string> Settings() =>
        new("--settings") { DefaultValueFactory = _ => "", Description = "HOCON over the defaults, for all nodes." };

    static Option<FileInfo> OtherBuild() => new Option<FileInfo>("--other")
        { Description = "AkkaRaft.Benchmarks.dll of the other build." }.AcceptExistingOnly();

    static Command Sizes() =>
        New(OwnBar.Sizes, "Clusters of three, five and seven nodes: the cost of each additional node.", [],
        (run, _) => SizesBar.Measure(run));

    static Command Tls() => New(OwnBar.Tls, "A cluster with a secret beside one without.", [],
        (run, _) => TlsBar.Measure(run));

    static Command Roles() => New(OwnBar.Roles, "A client with a token beside one with the secret.", [],
        (run, _) => TlsBar.MeasureRoles(run));

    static Command Embedded()
    {
        var other = OtherBuild();
        var mutable = new Option<bool>("--mutable") { Description = "Reads rows of which each caller needs a copy." };
        return New(OwnBar.Embedded, "Typed reads in a node's own process, beside dotNext or another build.",
            [other, mutable],
            (run, parsed) => EmbeddedBar.Measure(run, parsed.GetValue(other), parsed.GetValue(mutable)));
    }

    static Command Actor() => New(OwnBar.Actor, "One sender of the group's actor, beside concurrent calls of Propose.",
        [], (run, _) => ActorBar.Measure(run));

    static Command Watches() => New(OwnBar.Watches, "The latency and the cost of watches; the rate of a projection.",
        [], (run, _) => WatchesBar.Measure(run));

    static Command Tables() => New(OwnBar.Tables, "A machine with tables beside one with fields; a million rows.", [],
        (run, _) => TablesBar.Measure(run));

    static Command Transactions()
    {
        var parts = new Option<TransactionsPart[]>("--part")
            { AllowMultipleArgumentsPerToken = true, Description = "The parts to run; all by default." };
        var commands = new Option<int>("--commands")
            { DefaultValueFactory = _ => TransactionsBar.Commands, Description = "Commands in the recovered log." };
        return New(OwnBar.Transactions, "The same handlers on a transactional and on a deterministic machine.",
            [parts, commands],
            (run, parsed) => TransactionsBar.Measure(run, parsed.GetValue(parts) ?? [], parsed.GetValue(commands)));
    }

    static Command Tracking() => New(OwnBar.Tracking, "A change in a tracked table beside one with a write-back.", [],
        (run, _) => TrackingBar.Measure(run));

    static Command Indexes()
    {
        var parts = new Option<IndexesPart[]>("--part")
            { AllowMultipleArgumentsPerToken = true, Description = "The parts to run; all by default." };
        return New(OwnBar.Indexes, "What indexes, their build, expiry and long queries cost the writes.", [parts],
            (run, parsed) => IndexesBar.Measure(run, parsed.GetValue(parts) ?? []));
    }

    static Command Data()
    {
        var defaults = new DataPlan();
        var features = new Option<string[]>("--feature")
            { AllowMultipleArgumentsPerToken = true, Description = "The features to time; all by default." };
        features.AcceptOnlyFromAmong([.. DataFeature.All.Select(feature => feature.Name)]);
        var rows = new Option<int[]>("--rows")
        {
            DefaultValueFactory = _ => defaults.Rows, AllowMultipleArgumentsPerToken = true,
            Description = "The sizes of the table.",
        };
        var stores = new Option<RaftTableStore[]>("--store")
        {
            DefaultValueFactory = _ => defaults.Stores, AllowMultipleArgumentsPerToken = true,
            Description = "Where the nodes keep the table.",
        };
        var rate = new Option<double>("--rate")
            { DefaultValueFactory = _ => defaults.WriteRate, Description = "Writes that begin in a second meanwhile." };
        var other = new Option<FileInfo>("--other")
            { Description = "AkkaRaft.OrderService.dll of the other build." }.AcceptExistingOnly();
        return New(OwnBar.Data, "Import, backup, SQL, migration, indexes and expiry at two sizes, beside writes.",
            [features, rows, stores, rate, other], (run, parsed) => new DataBar(run, new DataPlan
            {
                Features = parsed.GetValue(features) is [_, ..] names
                    ? [.. DataFeature.All.Where(feature => names.Contains(feature.Name))]
                    : DataFeature.All,
                Rows = parsed.GetRequiredValue(rows),
                Stores = parsed.GetRequiredValue(stores),
                WriteRate = parsed.GetValue(rate),
                Other = parsed.GetValue(other),
            }).Measure());
    }

    static Command Workloads() => New(OwnBar.Workloads,
        "Workloads after TPC-B and TPC-C, and the CPU time of the leader, beside PostgreSQL or another build.",
        WorkloadsOptions.All, (run, parsed) => new WorkloadsBar(run, parsed).Measure());

    static Command Actions() => New(OwnBar.Actions, "What pending timers and a feed cost writes; how late timers fire.",
        [], (run, _) => ActionsBar.Measure(run));

    static Command Coordination() => New(OwnBar.Coordination, "Keys, locks and watches, beside etcd.", [],
        (run, _) => CoordinationBar.Measure(run));

    static Command Overload() => New(OwnBar.Overload, "Offers 2 and 10 times the capacity of slow handlers.", [],
        (run, _) => OverloadBar.Measure(run));

    static Command Leases() => New(OwnBar.Leases, "What 1,000 leases of 20 clients cost the leader.", [],
        (run, _) => LeasesBar.Measure(run));

    static Command Persistence() => New(OwnBar.Persistence,
        "Persistent actors, beside Akka.Persistence.Sql on PostgreSQL with two standbys.", [],
        (run, _) => PersistenceBar.Measure(run));

    static Command Archive()
    {
        var parts = new Option<ArchivePart[]>("--part")
        {
            DefaultValueFactory = _ => Enum.GetValues<ArchivePart>(), AllowMultipleArgumentsPerToken = true,
            Description = "What to measure.",
        };
        return New(OwnBar.Archive, "The cost of the log archive, and the speed and the memory of a fold.", [parts],
            (run, parsed) => ArchiveBar.Measure(run, parsed.GetRequiredValue(parts)));
    }

    static Command LargeJournal()
    {
        var millions = new Option<int>("--millions")
            { DefaultValueFactory = _ => LargeJournalBar.Millions, Description = "Million events of 256 bytes." };
        return New(OwnBar.LargeJournal, "A node with a journal beyond its memory: its memory, rate and restart.",
            [millions], (run, parsed) => LargeJournalBar.Measure(run, Math.Max(1, parsed.GetValue(millions))));
    }

    static Command Kommander() => New(OwnBar.Kommander, "Writes and lease reads, beside Kommander.", [],
        (run, _) => PeerBars.Kommander(run));

    static Command FailOver()
    {
        var other = OtherBuild();
        var groups = new Option<int>("--groups")
            { DefaultValueFactory = _ => 1, Description = "With --other: the groups in each process." };
        return New(OwnBar.FailOver, "Kills leaders: with TLS, five nodes, leases or 100 groups.", [other, groups],
            (run, parsed) => parsed.GetValue(other) is { } build
                ? FailOverBar.Compare(run, build, parsed.GetValue(groups))
                : FailOverBar.Measure(run));
    }

    static Command Delay() => New(OwnBar.Delay, "2 ms of round-trip delay, beside etcd, dotNext and Kommander.", [],
        (run, _) => PeerBars.Delay(run));

    static Command LargeValues() => New(OwnBar.LargeValues, "Values of 16 KiB, beside etcd, dotNext and Kommander.", [],
        (run, _) => PeerBars.LargeValues(run));

    static Command Template()
    {
        var kept = new Option<string?>("--services")
            { Description = "A folder outside the checkout that keeps the published services, for the next run." };
        return New(OwnBar.Template, "The service of dotnet new akkaraft as published, beside the same one tuned.",
            [kept], (run, parsed) => TemplateBar.Measure(run, parsed.GetValue(kept)));
    }

    static Command Speed()
    {
        var other = OtherBuild();
        var parts = new Option<SpeedPart[]>("--part")
        {
            DefaultValueFactory = _ => Enum.GetValues<SpeedPart>(), AllowMultipleArgumentsPerToken = true,
            Description = "The parts to run.",
        };
        return New(OwnBar.Speed, "Writes and reads beside each round's best peer, and writes of 1,000 clients.",
            [other, parts], (run, parsed) => SpeedBar.Measure(run, parsed.GetValue(other), parsed.GetValue(parts)!));
    }

    static Command Builds()
    {
        var other = OtherBuild();
        var settings = Settings();
        var parts = new Option<BuildsPart[]>("--part")
        {
            DefaultValueFactory = _ => Enum.GetValues<BuildsPart>(), AllowMultipleArgumentsPerToken = true,
            Description = "The parts to run.",
        };
        return New(OwnBar.Builds, "Writes and reads of this build beside another one.",
            [other, settings, parts], (run, parsed) =>
                BuildsBar.Measure(run, parsed.GetValue(other), parsed.GetValue(settings)!, parsed.GetValue(parts)!));
    }

    static Command Idle() => New(OwnBar.Idle, "The CPU use of three idle nodes.", [], (run, _) => IdleBar.Measure(run));

    static Command Groups()
    {
        var groups = new Option<int>("--groups")
            { DefaultValueFactory = _ => OwnBar.GroupsCount, Description = "How many groups each process has." };
        var settings = Settings();
        return New(OwnBar.Groups,
            "Three processes with many groups beside three with one: startup, threads, idle CPU, writes.",
            [groups, settings],
            (run, parsed) => GroupsBar.Measure(run, parsed.GetValue(groups), parsed.GetValue(settings)!));
    }

    static Command Allocations()
    {
        var inFlight = new Option<int[]>("--in-flight")
            { DefaultValueFactory = _ => OwnBar.AllocationsInFlight, AllowMultipleArgumentsPerToken = true,
            Description = "Writes in flight at any time; the goal is for the first." };
        return New(OwnBar.Allocations, "What a write allocates at the leader, beside what stock Akka.Remote and Akka.Persistence.Sql allocate for the same bytes.", [inFlight],
            (run, parsed) => AllocationsBar.Measure(run, parsed.GetValue(inFlight)!));
    }

    static Command Process()
    {
        var kind = new Argument<string>("kind");
        var arguments = new Argument<string[]>("arguments") { Arity = ArgumentArity.ZeroOrMore };
        var command = new Command(BarProgram.Command, "A process that a bar is measured with; started by the others.")
            { kind, arguments };
        command.Hidden = true;
        command.SetAction((parsed, _) => BarProgram.Run(parsed.GetValue(kind)!, parsed.GetValue(arguments)!));
        return command;
    }

    static Command New(OwnBar bar, string description, IEnumerable<Option> more,
        Func<BarRun, ParseResult, Task<IReadOnlyList<BarResult>>> measure)
    {
        var round = new Option<int>("--rounds")
            { DefaultValueFactory = _ => bar.Rounds, Description = "How many rounds; the result has their medians." };
        var measured = new Option<double>("--seconds") { DefaultValueFactory = _ => bar.Seconds,
            Description = "Seconds that each thing is measured in each round." };
        var output = new Option<string?>("--output")
            { Description = $"A folder that gets the data: bar-{bar.Name}.json." };
        var folder = new Option<string>("--folder")
            { DefaultValueFactory = _ => Path.GetTempPath(), Description = "On the disk that is measured." };
        var command = new Command(bar.Name, description) { round, measured, output, folder };
        foreach (var option in more) command.Add(option);
        command.SetAction(async (parsed, _) =>
        {
            var own = Path.Combine(parsed.GetValue(folder)!, $"akkaraft-bar-{Guid.NewGuid():n}");
            var run = new BarRun(own, parsed.GetValue(round), TimeSpan.FromSeconds(parsed.GetValue(measured)),
                Console.Error.WriteLine);
            var results = await Report(run, bar.Name, parsed, parsed.GetValue(output), () => measure(run, parsed));
            return results.Any(result => result.IsMissing) ? 1 : ExitCodes.Done;
        });
        return command;
    }

    static async Task<IReadOnlyList<BarResult>> Report(BarRun run, string name, ParseResult parsed, string? output,
        Func<Task<IReadOnlyList<BarResult>>> measure)
    {
        var begun = DateTimeOffset.UtcNow;
        Directory.CreateDirectory(run.Folder);
        try
        {
            var results = await measure();
            var report = new BarReport(
                $"./build.sh bench {string.Join(' ', parsed.Tokens.Select(token => token.Value))}", begun, results,
                run.Notes);
            Console.WriteLine(report.ToMarkdown());
            if (output is null) return results;
            Directory.CreateDirectory(output);
            await File.WriteAllTextAsync(Path.Combine(output, $"bar-{name}.json"), report.ToJson());
            return results;
        }
        finally
        {
            Directory.Delete(run.Folder, recursive: true);
        }
    }
}
