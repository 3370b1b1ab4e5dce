using System.CommandLine;
using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Tool;

namespace AkkaRaft.Tests.Samples;

/// <summary>The real commands, with an action that only records their arguments.</summary>
public sealed class FlagTests
{
    const string Group = " --cluster c --peers 1=127.0.0.1:1";

    string? _arguments;

    [Theory]
    [InlineData("kv put a --json=false"), InlineData("kv put a --if-missing=true"), InlineData("kv range --json:1")]
    [InlineData("kv delete --prefix=false"), InlineData("kv put a -h=x"), InlineData("kv put a 1 --json true")]
    [InlineData("members remove 3 --force false" + Group), InlineData("kv put a --json False")]
    public async Task A_flag_with_a_value_is_refused(string line) =>
        (await Run(line), _arguments).ShouldBe((ExitCodes.Usage, null));

    [Fact]
    public async Task An_argument_that_was_not_utf_8_is_refused() =>
        (await Run("kv put caf\ufffd 1"), _arguments).ShouldBe((ExitCodes.Usage, null));

    [Theory]
    [InlineData("kv put a false --json", "a false"), InlineData("kv put a --json -- false", "a false")]
    [InlineData("kv put --json a 1", "a 1"), InlineData("kv delete --prefix a/", "a/")]
    [InlineData("kv put -- -h --json=1", "-h --json=1"), InlineData("kv put a --if-value -h", "a")]
    [InlineData("kv get /h", "/h"), InlineData("kv put /? /h:x", "/? /h:x")]
    [InlineData("kv put put kv", "put kv"), InlineData("kv put /hosts -1", "/hosts -1")]
    [InlineData("lock a -- ls -h", "a ls -h"), InlineData("timers drop --held" + Group, "")]
    public async Task A_key_or_value_is_not_taken_for_part_of_an_option(string line, string arguments) =>
        (await Run(line), _arguments).ShouldBe((ExitCodes.Done, arguments));

    [Theory]
    [InlineData("kv put -h"), InlineData("kv put a 1 --help"), InlineData("help kv put a"), InlineData("kv -?")]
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
