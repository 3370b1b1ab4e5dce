using System.Text;
using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>What a pod of the API server asks of the <see cref="Kubelet"/>, as far as the manifest uses it.</summary>
/// <param name="pod">The pod.</param>
/// <param name="objects">The secrets and ConfigMaps of its namespace.</param>
internal sealed class PodSpec(JsonNode pod, List<JsonNode> objects)
{
    public string Name => $"{pod["metadata"]!["name"]}";

    public int Node => int.Parse(Name.Split('-')[^1]);

    public string Image => $"{Container["image"]}";

    public bool IsDeleted => pod["metadata"]!["deletionTimestamp"] is not null;

    public bool IsReady => Each(pod["status"]!["conditions"])
        .Any(condition => $"{condition["type"]}={condition["status"]}" == "Ready=True");

    public TimeSpan GracePeriod => TimeSpan.FromSeconds((int)Spec["terminationGracePeriodSeconds"]!);

    public TimeSpan ReadinessDelay =>
        TimeSpan.FromSeconds((int?)Container["readinessProbe"]?["initialDelaySeconds"] ?? 0);

    public string? ReadinessUrl => Container["readinessProbe"]?["httpGet"] is { } probe
        ? $"{Sandbox.AddressOf(Node)}:{Named(Container["ports"], probe["port"])["containerPort"]}{probe["path"]}"
        : null;

    public IEnumerable<string>? Command => Container["command"]?.AsArray().GetValues<string>();

    public bool HasItsSecrets => Each(Spec["volumes"]).SelectMany(SourcesOf)
        .All(source => (bool?)source.Reference["optional"] == true || DataOf(source.Kind, source.Reference).Count > 0);

    public IEnumerable<string> Variables =>
    [
        .. Each(Container["envFrom"]).SelectMany(source => DataOf("Secret", source["secretRef"]!))
            .Select(entry => $"{entry.Key}={entry.Value}"),
        .. Each(Container["env"]).Select(variable => $"{variable["name"]}={ValueOf(variable)}"),
    ];

    JsonNode Spec => pod["spec"]!;

    JsonNode Container => Each(Spec["containers"]).Single();

    /// <summary>Prepares the volumes, which belong to root and the fsGroup. A claim's folder has its name.</summary>
    public async Task<List<string>> Mount(Sandbox box)
    {
        List<string> mounts = [];
        foreach (var mount in Each(Container["volumeMounts"]))
        {
            var volume = Named(Spec["volumes"], mount["name"]);
            var folder = (string?)volume["persistentVolumeClaim"]?["claimName"] ?? $"projected-{Guid.NewGuid()}";
            await box.Succeeds($"install -d --mode 2775 --group {Spec["securityContext"]!["fsGroup"]} {folder}");
            foreach (var (file, text) in SourcesOf(volume).SelectMany(FilesOf))
            {
                File.WriteAllText(box.PathOf($"{folder}/{file}"), text);
                var mode = Convert.ToString((int)volume["projected"]!["defaultMode"]!, 8);
                await box.Succeeds($"chmod {mode} {folder}/{file}");
            }

            mounts.Add($"{folder}:{mount["mountPath"]}:{((bool?)mount["readOnly"] == true ? "ro" : "rw")}");
        }

        return mounts;
    }

    static IEnumerable<JsonNode> Each(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];

    static JsonNode Named(JsonNode? list, JsonNode? name) => Each(list).Single(one => $"{one["name"]}" == $"{name}");

    static IEnumerable<(string Kind, JsonNode Reference)> SourcesOf(JsonNode volume) =>
        Each(volume["projected"]?["sources"]).Select(source => source.AsObject().Single() switch
        {
            ("secret", var secret) => ("Secret", secret!),
            ("configMap", var map) => ("ConfigMap", map!),
            var other => throw new NotSupportedException($"The pod mounts a {other.Key}, which it should not need."),
        });

    IEnumerable<(string File, string Text)> FilesOf((string Kind, JsonNode Reference) source)
    {
        var data = DataOf(source.Kind, source.Reference);
        if (source.Reference["items"] is not { } items) return data.Select(entry => (entry.Key, entry.Value));
        return Each(items).Where(item => (bool?)source.Reference["optional"] != true || data.ContainsKey(KeyOf(item)))
            .Select(item => ($"{item["path"]}", data[KeyOf(item)]));

        static string KeyOf(JsonNode item) => $"{item["key"]}";
    }

    Dictionary<string, string> DataOf(string kind, JsonNode reference) => objects
        .Where(one => $"{one["kind"]}/{one["metadata"]!["name"]}" == $"{kind}/{reference["name"]}")
        .SelectMany(one => one["data"]!.AsObject()).ToDictionary(entry => entry.Key, entry =>
            kind == "Secret" ? Encoding.UTF8.GetString(Convert.FromBase64String($"{entry.Value}")) : $"{entry.Value}");

    string ValueOf(JsonNode variable)
    {
        if (variable["value"] is { } literal) return $"{literal}";
        $"{variable["valueFrom"]!["fieldRef"]!["fieldPath"]}".ShouldBe("status.podIP");
        return Sandbox.AddressOf(Node);
    }
}
