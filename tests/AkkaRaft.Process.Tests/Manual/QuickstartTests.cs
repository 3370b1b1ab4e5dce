namespace AkkaRaft.Process.Tests.Manual;

public sealed class QuickstartTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell | Needs.Curl)]
    public Task The_example_of_the_README_sells_a_seat_once_and_shows_a_sale_live() => WithFolder(async folder =>
    {
        var (page, port) = (new ManualPage("README.md"), FreePorts.InARow(2));
        var command = $"{page["quickstart"].TrimEnd()} -c {ReadmeUser.Configuration} --no-build -- "
            + $"--urls=http://localhost:{port} --Raft:Port={port + 1} --Raft:DataDir={folder} --Raft:RequestTimeout=1m";
        await using var service = new WebService(
            new("bash", ["-c", command]) { WorkingDirectory = RepositoryRoot.Folder }, Report);
        await Eventually.Holds("it serves",
            () => Bash.Run(folder, $"curl --fail http://localhost:{port}/A1"), run => run.ExitCode == 0, 3 * Patience);

        var answers = await Bash.Succeeds(
            folder, page["requests"].Replace("5080", $"{port}").Replace("curl ", "curl --silent "));

        answers.ShouldBe("truefalseann");

        // The first event is the free seat. The sale comes only after it, so the second event is a change.
        var buyer = await Bash.Succeeds(folder, $"""
            exec 3< <({page["watch"].TrimEnd().Replace("5080", $"{port}")} --silent)
            read -r free <&3
            curl --silent -X PUT "http://localhost:{port}/A2?buyer=cy" >/dev/null
            grep --max-count=1 'data: .' <&3
            kill $!
            """);

        buyer.Trim().ShouldBe("data: cy");
    });
}
