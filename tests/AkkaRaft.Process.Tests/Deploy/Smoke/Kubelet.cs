using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>
/// Stands in for the scheduler and the kubelet. It runs each pod of the namespace <c>orders</c> as a guest, reports the
/// result of its readiness probe, updates its secrets, and stops it when it is deleted. It does not restart a container
/// that has ended.
/// </summary>
internal sealed class Kubelet(Sandbox box, ServiceImage image)
{
    public const string Kubectl = "kubectl --namespace orders";

    readonly ConcurrentDictionary<string, RunningPod> _pods = [];

    public Guest this[string pod] => _pods[pod].Guest;

    /// <summary>Runs pods until the test ends. A failure of either one ends both.</summary>
    public async Task Serve(Task test)
    {
        while (await Task.WhenAny(test, Task.Delay(TimeSpan.FromSeconds(1))) != test)
        {
            var list = await box.Until($"{Kubectl} get pods,secrets --output json");
            var objects = JsonNode.Parse(list)!["items"]!.AsArray().OfType<JsonNode>().ToList();
            await Task.WhenAll(objects.Where(one => $"{one["kind"]}" == "Pod")
                .Select(pod => Reconcile(new PodSpec(pod, objects))));
        }

        await test;
    }

    async Task Reconcile(PodSpec pod)
    {
        if (pod.IsDeleted)
        {
            if (!_pods.TryRemove(pod.Name, out var stopping)) return;
            await stopping.Guest.Stop(pod.GracePeriod);
            await box.Succeeds($"{Kubectl} delete pod {pod.Name} --force --wait=false");
        }
        else if (_pods.TryGetValue(pod.Name, out var running))
        {
            await pod.WriteSecrets(box);
            var isReady = !running.Guest.Exited.IsCompleted && running.Age.Elapsed >= pod.ReadinessDelay
                && (pod.ReadinessUrl is not { } url || (await box.Run($"curl --fail -m 30 {url}")).ExitCode == 0);
            if (isReady != pod.IsReady) await Report(pod, isReady);
        }
        else if (pod.HasItsSecrets)
        {
            await Start(pod);
        }
    }

    async Task Start(PodSpec pod)
    {
        // The API server deletes a pod without a machine at once, and would not wait for its container to stop.
        await box.Succeeds($$"""
            {{Kubectl}} create --filename - <<< '{ "apiVersion": "v1", "kind": "Binding",
              "metadata": { "name": "{{pod.Name}}" }, "target": { "name": "machine" } }'
            install --directory --mode 777 bucket
            """);
        var guest = image.Container(box, pod.Node, pod.Variables,
            [.. await pod.Mount(box), "bucket:/mnt/bucket", .. await image.Layers(pod.Image)]);
        await guest.Start(pod.Command ?? image.Entrypoint);
        _pods[pod.Name] = new(guest, Stopwatch.StartNew());
    }

    Task<string> Report(PodSpec pod, bool isReady) => box.Succeeds($$"""
        {{Kubectl}} patch pod {{pod.Name}} --subresource status --patch '{ "status": { "phase": "Running", "conditions":
          [{ "type": "Ready", "status": "{{isReady}}", "lastTransitionTime": "{{DateTime.UtcNow:s}}Z" }] } }'
        """);

    sealed record RunningPod(Guest Guest, Stopwatch Age);
}
