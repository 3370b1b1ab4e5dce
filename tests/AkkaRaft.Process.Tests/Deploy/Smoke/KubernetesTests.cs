using System.Runtime.CompilerServices;
using static AkkaRaft.Process.Tests.Deploy.Smoke.Kubelet;

namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>kubernetes.yaml and the manual's commands, on a real API server and StatefulSet controller.</summary>
[Trait("Category", "Smoke"), Collection(ServiceImage.Users)]
public sealed class KubernetesTests(ServiceImage image, ITestOutputHelper output) : ClusterTest(output)
{
    const Needs Prerequisites = Sandbox.Prerequisites | Needs.Kubernetes | Needs.OpenSsl;
    const string RolledOut = $"{Kubectl} rollout status statefulset orders --timeout 8m";

    static readonly ManualPage Deployment = new("docs/deployment.md"), Restore = new("docs/restore.md");

    [FactWith(Prerequisites)]
    public Task An_update_waits_for_DNS_and_does_not_begin_while_a_pod_is_down() => WithPods(async (box, pods) =>
    {
        await box.Succeeds("kubectl apply --filename kubernetes.yaml --validate=strict --warnings-as-errors");
        await box.Succeeds(Deployment["apply"]);
        var seats = new SeatService(box);
        await seats.Reserve(0, "A1", "ann");
        await box.Succeeds(RolledOut);
        (await box.Succeeds($"{Kubectl} get pod orders-0 -o json")).ShouldNotContain("kube-api-access");
        $"{await box.Run($"{Kubectl} run unrestricted --image orders:1")}".ShouldContain("violates PodSecurity");

        await box.Succeeds("sed --in-place s/@hourly/@daily/ kubernetes.yaml");
        await box.Until(Deployment["update"]);
        await box.Succeeds(RolledOut);
        var created = (await box.Succeeds($"{Kubectl} get pods -o jsonpath='{{.items[*].metadata.creationTimestamp}}'"))
            .Split(' ').Select(DateTimeOffset.Parse).ToList();
        (created[1] - created[2]).TotalSeconds.ShouldBeGreaterThanOrEqualTo(30);
        (created[0] - created[1]).TotalSeconds.ShouldBeGreaterThanOrEqualTo(30);
        (await seats.BuyerOf(2, "A1")).ShouldBe("ann");

        await pods["orders-0"].Kill();
        await box.Until($"{Kubectl} wait statefulset orders --for 'jsonpath={{.status.readyReplicas}}=2'");
        await box.Succeeds("sed --in-place s/@daily/@weekly/ kubernetes.yaml");
        (await box.Run(Deployment["update"])).ExitCode.ShouldNotBe(0);
        (await Spec(box)).ShouldContain("@daily");
        await seats.Reserve(1, "A2", "bob");
    });

    [FactWith(Prerequisites)]
    public Task A_rotated_secret_reaches_the_running_pods() => WithPods(async (box, pods) =>
    {
        await box.Succeeds(Deployment["apply"]);
        var seats = new SeatService(box);
        await seats.WhenReady(0, 1, 2);
        await seats.HasMetricsOnlyOnTheirOwnPort(0);
        var first = pods["orders-0"];

        await new RotationDrill(box, $"{Deployment.Commands("apply")[1]}\n{Deployment["wait for the secret"]}",
            $"{Kubectl} exec orders-0 -- akkaraft status").Run();

        pods["orders-0"].ShouldBeSameAs(first);
    });

    [FactWith(Prerequisites)]
    public Task A_build_that_cannot_read_the_rows_halts_at_its_first_pod() => WithPods(async (box, _) =>
    {
        await image.Layers(ServiceImage.WrongBuild);
        await box.Succeeds(Deployment["apply"] + RolledOut);
        var seats = new SeatService(box);
        await seats.Reserve(0, "A1", "ann");

        await box.Succeeds($"sed --in-place s/orders:1/{ServiceImage.WrongBuild}/ kubernetes.yaml");
        await box.Until(Deployment["update"]);
        await box.Until($"grep --fixed-strings '[Formerly(\"Buyer\")]' <({Kubectl} exec orders-0 -- akkaraft holds)");
        // Longer than the probe's initial delay.
        (await box.Run($"{Kubectl} rollout status statefulset orders --timeout 45s")).ExitCode.ShouldNotBe(0);
        (await box.Succeeds($"{Kubectl} get pods -o jsonpath='{{.items[*].spec.containers[0].image}}'"))
            .ShouldBe($"orders:1 orders:1 {ServiceImage.WrongBuild}");
        await seats.Reserve(1, "A2", "bob");

        await box.Succeeds(Deployment["undo"] + RolledOut);
        (await seats.BuyerOf(2, "A1"), await seats.BuyerOf(2, "A2")).ShouldBe(("ann", "bob"));
    });

    [FactWith(Prerequisites)]
    public Task A_bad_command_is_undone_in_a_cluster_with_an_additional_pod() => WithPods(async (box, _) =>
    {
        // A folder that all pods share stands in for S3.
        await box.Succeeds($"""
            kubectl create namespace orders --save-config
            {Kubectl} create secret generic orders-backups \
              --from-literal Raft__Backup__Folder=/mnt/bucket --from-literal Raft__Backup__Archive=true
            sed --in-place 's/replicas: 3/replicas: 4/' kubernetes.yaml
            {Deployment["apply"]}
            {RolledOut}
            """);
        var (before, restore) = (await Spec(box), Restore["restore the pods"]);
        var drill = new RestoreDrill(box, Restore["shell in a pod"]);
        await drill.ArchiveAGoodAndABadCommand();
        $"{await box.Run(restore)}".ShouldContain("not in maintenance");

        await box.Succeeds(Restore["stop the pods"] + "./maintenance.sh end");
        (await Spec(box)).ShouldBe(before);

        await box.Succeeds(Restore["stop the pods"]);
        await drill.FoldBeforeTheBadCommand();
        (await box.Run(restore.Replace("restore.backup", "mistyped.backup"))).ExitCode.ShouldNotBe(0);
        await box.Succeeds($"{Kubectl} exec orders-1 -- install -D /dev/null /var/lib/orders/raft/us/journal.db");
        $"{await box.Run(restore)}".ShouldContain("would start empty: us.");
        (await box.Succeeds("ls data-orders-*")).ShouldNotContain("before");
        await box.Succeeds($"{Restore["stop the pods"]}{restore.TrimEnd()} us=none");

        await drill.OnlyTheBadCommandIsUndone();
        (await new SeatService(box).BuyerOf(3, "wrong")).ShouldBe("bob");
        (await Spec(box)).Replace("orders-20300131", "orders").ShouldBe(before);
        $"{await box.Run(restore)}".ShouldContain("already has the id orders-20300131");
    });

    static Task<string> Spec(Sandbox box) => box.Succeeds($"{Kubectl} get statefulset orders -o jsonpath={{.spec}}");

    Task WithPods(Func<Sandbox, Kubelet, Task> test, [CallerMemberName] string name = "") => WithFolder(async folder =>
    {
        await image.WhenBuilt();
        await using var box = await Sandbox.Open(folder, ".nodes.orders.svc");
        await box.Succeeds(Deployment["secret"]
            + Sandbox.Quoted(Sandbox.Script("control-plane.sh"), ThisMachine.Prerequisites.KubernetesFolder));
        var kubelet = new Kubelet(box, image);
        await kubelet.Serve(test(box, kubelet));
    }, name);
}
