using System.CommandLine;
using AkkaRaft.Tool;

namespace AkkaRaft.Tests.Samples;

/// <summary>What <c>serve</c>, <c>kv</c> and <c>lock</c> decide before they touch the network.</summary>
public sealed class CoordinationCommandLineTests
{
    [Theory]
    [InlineData("serve"), InlineData("kv put a 1"), InlineData("lock a -- true")]
    public void Without_options_all_mean_the_same_node_on_loopback(string line)
    {
        var parsed = Root().Parse(line);

        parsed.Errors.ShouldBeEmpty();
        var help = parsed.CommandResult.Command.Options.ToDictionary(option => option.Name, option =>
            option.Description!);
        help["--peers"].ShouldEndWith("else 1=127.0.0.1:4251]");
        help["--cluster"].ShouldEndWith("else coordination]");
        help["--group"].ShouldEndWith("else coordination]");
    }

    [Fact]
    public void An_applications_own_program_does_not_get_them() =>
        OperatorCommands.Create(new("hashmap", 4050)).Select(command => command.Name).Intersect(["serve", "kv", "lock"])
            .ShouldBeEmpty();

    [Theory]
    [InlineData("serve --peers 1,2,3")]
    [InlineData("serve --id 4 --peers 1,2,3")]
    [InlineData("serve --id 4 --join")]
    [InlineData("serve --id 1 --join --peers 1")]
    [InlineData("serve --cluster a.b")]
    [InlineData("kv put a --if-misisng")]
    [InlineData("kv put a 1 --file f")]
    [InlineData("kv put a --file no-such-file")]
    [InlineData("kv put a --file .")]
    [InlineData("kv put a 1 --if-missing --if-value 0")]
    [InlineData("kv put a 1 --if-revision -1")]
    [InlineData("kv delete a --prefix --if-value 0")]
    [InlineData("kv range a --before b")]
    [InlineData("kv range --limit 0")]
    [InlineData("kv watch --after 1 --present")]
    [InlineData("kv watch --after 1 --resume 1")]
    [InlineData("kv watch --resume 5.x")]
    [InlineData("lock a")]
    [InlineData("lock a true")]
    [InlineData("lock -- echo hello")]
    [InlineData("lock a --wait -- true")]
    [InlineData("lock a --lease 1s -- true")]
    public async Task A_mistake_is_a_usage_error(string line) =>
        (await CommandLineProgram.Run(Root(), line.Split(' '))).ShouldBe(ExitCodes.Usage);

    [Theory]
    [InlineData(0, "The key is empty."), InlineData(513, "The key has 1026 bytes in UTF-8, and may have 1024.")]
    public void A_key_has_1_to_1024_bytes(int letters, string error) =>
        Root().Parse(["kv", "get", new string('ä', letters)]).Errors.ShouldHaveSingleItem()
            .Message.ShouldStartWith(error);

    [Fact]
    public void A_file_beyond_the_largest_value_is_refused()
    {
        var file = Path.GetTempFileName();
        File.WriteAllBytes(file, new byte[(1536 * 1024) + 1]);

        var refused = Record.Exception(() => KeyArguments.Value(null, file));

        File.Delete(file);
        refused.ShouldBeOfType<FormatException>().Message.ShouldStartWith("The value has more than 1572864 bytes.");
    }

    static Command Root()
    {
        var root = new Command("akkaraft");
        foreach (var command in OperatorCommands.Create(new("akkaraft", 0) { ServesAnyGroup = true }))
            root.Add(command);
        return root;
    }
}
