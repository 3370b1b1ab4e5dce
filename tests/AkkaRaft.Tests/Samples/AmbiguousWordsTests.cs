using System.CommandLine;
using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Tool;

namespace AkkaRaft.Tests.Samples;

/// <summary>The real commands, with an action that only records their arguments.</summary>
public sealed class AmbiguousWordsTests
{
    const string Group = " --cluster c --peers 1=127.0.0.1:1";

    string? _arguments;

    [Theory]
    [InlineData("kv put a --json false"), InlineData("kv put a --if-missing True"), InlineData("kv put --json true 1")]
    [InlineData("kv range --keys-only false"), InlineData("kv watch --present true")]
    [InlineData("kv put a --if-missing=yes"), InlineData("kv range --json:1")]
    [InlineData("members remove 3 --force=1" + Group)]
    [InlineData("kv put a -h"), InlineData("kv put a --help"), InlineData("kv put -? 1"), InlineData("kv put a /?")]
    [InlineData("kv put a /h:x"), InlineData("kv get /h"), InlineData("lock -h -- echo ran")]
    [InlineData("put -h 1"), InlineData("cas a 1 -h")]
    public async Task A_word_with_two_readings_is_refused(string line) =>
        (await Run(line), _arguments).ShouldBe((ExitCodes.Usage, null));

    [Theory]
    [InlineData("kv put a false --json", "a false"), InlineData("kv put a --json -- false", "a false")]
    [InlineData("kv put a --json=false", "a"), InlineData("kv put a 1 --json true", "a 1")]
    [InlineData("kv put a --file f --json true", "a"), InlineData("kv delete --prefix=a/", "a/")]
    [InlineData("kv put -- /h -h", "/h -h"), InlineData("kv put a --if-value -h", "a")]
    [InlineData("kv put put kv", "put kv"), InlineData("kv put /hosts -1", "/hosts -1")]
    [InlineData("lock a -- ls -h", "a ls -h"), InlineData("timers drop --held true" + Group, "")]
    [InlineData("members remove 3 --force false" + Group, "3")]
    public async Task A_line_with_one_reading_runs(string line, string arguments) =>
        (await Run(line), _arguments).ShouldBe((ExitCodes.Done, arguments));

    [Theory]
    [InlineData("kv put -h"), InlineData("kv put a 1 --help"), InlineData("help kv put a"), InlineData("kv /h")]
    public async Task Help_is_no_error(string line) => (await Run(line), _arguments).ShouldBe((ExitCodes.Done, null));

    Task<int> Run(string line)
    {
        var root = new RootCommand();
        foreach (var command in OperatorCommands.Create(new("akkaraft", 0) { ServesAnyGroup = true })
            .Concat(ClientCommands.Create())) root.Add(command);
        OnlyRecord(root);
        return CommandLineProgram.Run(root, line.Split(' '));
    }

    void OnlyRecord(Command command)
    {
        foreach (var verb in command.Subcommands) OnlyRecord(verb);
        command.SetAction(parsed =>
        {
            _arguments = string.Join(' ', command.Arguments.SelectMany(one => parsed.GetResult(one)?.Tokens ?? []));
        });
    }
}
