using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>What a pod of the API server asks of the <see cref="Kubelet"/>, as far as the manifest uses it.</summary>
/// <param name="pod">The pod.</param>
/// <param name="objects">The objects of its namespace.</param>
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

    public bool HasItsSecrets => SecretVolumes.All(volume => DataOf(volume["secret"]!["secretName"]).Count > 0);

    public IEnumerable<string> Variables =>
    [
        .. Each(Container["envFrom"]).SelectMany(source => DataOf(source["secretRef"]!["name"]))
            .Select(entry => $"{entry.Key}={entry.Value}"),
        .. Each(Container["env"]).Select(variable => $"{variable["name"]}={ValueOf(variable)}"),
    ];

    JsonNode Spec => pod["spec"]!;

    JsonNode Container => Each(Spec["containers"]).Single();

    IEnumerable<JsonNode> SecretVolumes => Each(Spec["volumes"]).Where(volume => volume["secret"] is not null);

    /// <summary>Prepares the volumes, which belong to root and the fsGroup.</summary>
    public async Task<List<string>> Mount(Sandbox box)
    {
        List<string> mounts = [];
        foreach (var mount in Each(Container["volumeMounts"]))
        {
            mount["subPath"].ShouldBeNull("Kubernetes would never update this mount.");
            var folder = FolderOf(Named(Spec["volumes"], mount["name"]));
            await box.Succeeds($"install -d --mode 2775 --group {Spec["securityContext"]!["fsGroup"]} {folder}");
            mounts.Add($"{folder}:{mount["mountPath"]}:{((bool?)mount["readOnly"] == true ? "ro" : "rw")}");
        }

        await WriteSecrets(box);
        return mounts;
    }

    /// <summary>
    /// As the kubelet does, it writes each version of a secret into a new folder, and then switches the link
    /// <c>..data</c>. The files that the pod opens are links through that one, and never change themselves.
    /// </summary>
    public async Task WriteSecrets(Sandbox box)
    {
        foreach (var volume in SecretVolumes)
        {
            var (folder, files) = (FolderOf(volume), DataOf(volume["secret"]!["secretName"]));
            var version = $"..{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(files))))}";
            if (new FileInfo(box.PathOf($"{folder}/..data")).LinkTarget == version) continue;

            Directory.CreateDirectory(box.PathOf($"{folder}/{version}"));
            foreach (var (file, text) in files) File.WriteAllText(box.PathOf($"{folder}/{version}/{file}"), text);
            await box.Succeeds($"""
                cd {folder}
                chmod 755 {version}
                chmod {Convert.ToString((int)volume["secret"]!["defaultMode"]!, 8)} {version}/*
                ln --symbolic {version} ..next
                mv --no-target-directory ..next ..data
                for file in ..data/*; do test -L "$(basename "$file")" || ln --symbolic "$file" .; done
                """);
        }
    }

    static IEnumerable<JsonNode> Each(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];

    static JsonNode Named(JsonNode? list, JsonNode? name) => Each(list).Single(one => $"{one["name"]}" == $"{name}");

    // A claim's folder has its name, and outlives the pod.
    string FolderOf(JsonNode volume) => (string?)volume["persistentVolumeClaim"]?["claimName"]
        ?? (volume["secret"] is not null
            ? $"{volume["name"]}-{pod["metadata"]!["uid"]}"
            : throw new NotSupportedException($"The pod mounts {volume["name"]}, which it should not need."));

    Dictionary<string, string> DataOf(JsonNode? secret) => objects
        .Where(one => $"{one["kind"]}/{one["metadata"]!["name"]}" == $"Secret/{secret}")
        .SelectMany(one => one["data"]!.AsObject())
        .ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetString(Convert.FromBase64String($"{entry.Value}")));

    string ValueOf(JsonNode variable)
    {
        if (variable["value"] is { } literal) return $"{literal}";
        $"{variable["valueFrom"]!["fieldRef"]!["fieldPath"]}".ShouldBe("status.podIP");
        return Sandbox.AddressOf(Node);
    }
}
