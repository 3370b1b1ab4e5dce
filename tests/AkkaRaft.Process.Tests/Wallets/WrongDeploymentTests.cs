using System.Collections.Concurrent;

namespace AkkaRaft.Process.Tests.Wallets;

public sealed class WrongDeploymentTests(ITestOutputHelper output) : ClusterTest(output)
{
    const int Depositors = 4;

    static readonly (WalletBuild Build, string Remedy)[] WrongBuilds =
    [
        (WalletBuild.ForgottenFormerly, "[Formerly(\"Amount\")]"),
        (WalletBuild.ChangedSelector, "revision: 2"),
        (WalletBuild.ThrowingMigration, "The last row is odd"),
        (WalletBuild.LateStep, "would never run"),
        (WalletBuild.ForgottenRenameTable, "RenameTable(\"wallets\", \"purses\")"),
        (WalletBuild.EmptyingExpiry, "is due, and lacks KeepDays"),
    ];

    // The acknowledged deposits of the first wallets.
    readonly int[] _deposits = new int[Depositors];
    readonly ConcurrentQueue<(int Status, string Body)> _failures = [];

    [Fact, Slow]
    public Task Wrong_builds_halt_under_load_and_the_correct_one_migrates() => WithFolder(async folder =>
    {
        await using var pods = new WalletPods(folder);
        await pods.Start();
        (await pods.Send(HttpMethod.Post, "/open/0")).Status.ShouldBe(200);
        await Halts(pods, WrongBuilds[0].Build, WrongBuilds[0].Remedy);
        (await pods.Send(HttpMethod.Post, "/open/200")).Status.ShouldBe(200);
        var written = await Rows(pods);
        using var end = new CancellationTokenSource();
        var load = Task.WhenAll(Enumerable.Range(0, Depositors).Select(id => KeepDepositing(pods, id, end.Token)));
        try
        {
            foreach (var (build, remedy) in WrongBuilds)
            {
                await Halts(pods, build, remedy);
                (await Rows(pods))[Depositors..].ShouldBe(written[Depositors..]);
            }

            (await pods.RunTool("holds")).ExitCode.ShouldBe(0);
            ReportFailures("the wrong builds");
            for (var node = 3; node >= 1; node--) (await pods.Replace(node, WalletBuild.Correct)).ShouldBeNull();
            var before = _deposits.Sum();
            await Eventually.Holds("new deposits", () => load.IsCompleted || _deposits.Sum() > before + 20);
            ReportFailures("the correct build");
        }
        finally
        {
            await end.CancelAsync();
        }

        await load;
        var rows = await Rows(pods);
        rows[Depositors..].ShouldBe(written[Depositors..]);
        for (var id = 0; id < Depositors; id++) rows[id].ShouldEndWith($" {100 * (id + _deposits[id])}");
    });

    static async Task Halts(WalletPods pods, WalletBuild build, string remedy)
    {
        (await pods.Replace(3, build)).ShouldNotBeNull($"{build} became ready").ShouldNotContain(remedy);
        var holds = await pods.RunTool("holds");
        holds.ExitCode.ShouldBe(1, holds.ToString());
        holds.Output.ShouldStartWith("build: the build of node 3");
        holds.Output.ShouldContain(remedy);
        (await pods.Replace(3, WalletBuild.First)).ShouldBeNull();
    }

    static async Task<string[]> Rows(WalletPods pods) => (await Eventually.Holds("the rows",
        () => pods.Send(HttpMethod.Get, "/"), answer => answer.Status == 200)).Body.Split('\n');

    // Each answer has the balance, so a deposit that is lost, repeated or made in the wrong unit shows at once.
    async Task KeepDepositing(WalletPods pods, int id, CancellationToken end)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var isOpen = false;
        while ((isOpen || !end.IsCancellationRequested) && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            var answer = await pods.Send(HttpMethod.Post, $"/{id}/{id}-{_deposits[id]}");
            isOpen = answer.Status != 200;
            if (isOpen) _failures.Enqueue(answer);
            else answer.Body.ShouldBe($"{100 * (id + ++_deposits[id])}");
            _failures.Count.ShouldBeLessThan(5000, answer.Body);
        }
    }

    void ReportFailures(string stage)
    {
        Report.WriteLine($"After {stage}: {_deposits.Sum()} deposits so far, {_failures.Count} failed requests.");
        foreach (var kind in _failures.GroupBy(failure => failure.Status))
            Report.WriteLine($"{kind.Count()} with status {kind.Key}, such as: {kind.First().Body}");
        _failures.Clear();
    }
}
