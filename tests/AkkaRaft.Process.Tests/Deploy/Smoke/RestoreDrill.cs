namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>The steps of docs/restore.md that are the same with systemd and Kubernetes.</summary>
/// <param name="box">Where the cluster runs.</param>
/// <param name="shell">The command that opens the shell of step 2.</param>
internal sealed class RestoreDrill(Sandbox box, string shell)
{
    static readonly ManualPage Page = new("docs/restore.md");

    readonly SeatService _seats = new(box);

    static string Find => Page["find"].Replace("2030-01-31", "2020-01-31")
        .Replace("--type CancelAll", "--table tickets --key wrong").TrimEnd();

    public async Task ArchiveAGoodAndABadCommand()
    {
        await box.Until(Typed(Page["ranges"]));
        await _seats.Reserve(0, "right", "ann");
        await _seats.Reserve(1, "wrong", "mallory");
        await box.Until(Typed($"{Find} | grep Reserve"));
    }

    public async Task FoldBeforeTheBadCommand()
    {
        (await box.Succeeds(Typed(Page["ranges"]))).ShouldContain("of cluster orders\n");
        var index = (await box.Succeeds(Typed(Find))).Split(' ')[0];
        await box.Succeeds(Typed(Page["fold"].Replace("48213", index)));
    }

    public async Task OnlyTheBadCommandIsUndone()
    {
        await box.Until(Typed($"{Page["check"].TrimEnd()} | grep Leader"));
        (await _seats.BuyerOf(2, "right")).ShouldBe("ann");
        await _seats.Reserve(1, "wrong", "bob");
        (await box.Until(Typed(Page["ranges"]))).ShouldContain("of cluster orders-20300131\n");
    }

    string Typed(string commands) => $"{shell.TrimEnd()} <<< {Sandbox.Quoted($"set -eo pipefail\n{commands}")}";
}
