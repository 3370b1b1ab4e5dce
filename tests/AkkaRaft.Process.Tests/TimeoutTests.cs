using System.CommandLine;
using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Tool;

namespace AkkaRaft.Process.Tests;

public sealed class TimeoutTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly string[] s_verbs =
    [
        "get k", "put k 1", "cas k 1 2", "delete k", "add k 1", "keys", "status", "explain", "transfer", "backup FILE",
        "members", "members add 4=127.0.0.1:1", "members promote 2", "members demote 2", "members remove 2",
        "members move 2=127.0.0.1:1", "members replace 2 4=127.0.0.1:1",
        "verify", "resync 2 --from 1 --save FILE", "log", "state", "holds", "holds release timers",
        "timers", "timers resume --held", "timers drop a", "outbox", "outbox retry --failed", "outbox drop --held",
        "row put --table t --key 1 --value 1", "row remove --table t --key 1", "projection set sums 1",
        "row import --table t --file FILE", "row patch --table t --file FILE",
    ];

    /// <summary>The dashboard runs until a signal.</summary>
    [Fact]
    public void Every_verb_that_has_a_timeout_is_tested()
    {
        var all = ClientCommands.Create().Concat(OperatorCommands.Create(HashmapApp.App)).SelectMany(Verbs);

        all.Where(verb => !s_verbs.Any(line => $"{line} ".StartsWith($"{verb} ", StringComparison.Ordinal)))
            .ShouldBe(["dashboard"]);

        static IEnumerable<string> Verbs(Command command) => command.Subcommands.SelectMany(Verbs)
            .Select(verb => $"{command.Name} {verb}")
            .Concat(command.Options.Any(option => option.Name == "--timeout") ? [command.Name] : []);
    }

    [Fact, Slow]
    public Task Every_verb_gives_up_at_its_timeout_when_no_node_answers() => WithFolder(async folder =>
    {
        var nobody = $"1=127.0.0.1:{FreePorts.InARow(1)}";
        foreach (var verb in s_verbs)
        {
            var words = verb.Split(' ').Select(word => word == "FILE" ? Path.Combine(folder, "backup") : word);

            var run = await Hashmap.Run([.. words, "--peers", nobody, "--timeout", "123ms"]);

            run.ExitCode.ShouldBe(ExitCodes.NotApplied, $"{verb}: {run}");
            // The message names the time that was left for the step, which is never more than the timeout.
            if (verb is not ("status" or "explain" or "holds"))
                $"{run}".ShouldMatch(@"within (1[0-2]\d|\d\d?)(\.\d+)? ms", verb);
        }
    });
}
