namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>Replaces the secret of three running nodes, in the same steps with systemd and Kubernetes.</summary>
/// <param name="box">Where the cluster runs. Its folder has the operator's raft.secret.</param>
/// <param name="install">The manual's commands that bring that file to all nodes.</param>
/// <param name="status">The command that runs <c>akkaraft status</c> beside a node.</param>
internal sealed class RotationDrill(Sandbox box, string install, string status)
{
    public async Task Run()
    {
        var seats = new SeatService(box);
        await box.Succeeds("cp raft.secret old.secret\nakkaraft secret new > new.secret");
        string[] steps = ["old.secret new.secret", "new.secret old.secret", "new.secret"];
        foreach (var (node, secrets) in steps.Index())
        {
            await box.Succeeds($"cat {secrets} > raft.secret\n{install}");
            await seats.Reserve(node, $"R{node}", "ann");
        }

        // The tool has only the new secret now, so a node that still had the old one would not answer.
        await box.Until($"test $({status.TrimEnd()} | grep --count --extended-regexp 'Leader|Follower') = 3");
        await seats.WhenReady(0, 1, 2);
    }
}
