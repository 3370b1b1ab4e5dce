using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>The environment that each file of samples/deploy gives a node.</summary>
internal static class DeployFiles
{
    /// <summary>Is replaced by the node's own address, since tests bind to loopback.</summary>
    public const string AnyAddress = "0.0.0.0";

    public static string PathOf(string file) => RepositoryRoot.PathOf("samples", "deploy", file);

    public static YamlNode StatefulSet =>
        Yaml("kubernetes.yaml").Single(document => $"{document["kind"]}" == "StatefulSet");

    public static Dictionary<string, string> OfStatefulSet()
    {
        var environment = OfImage();
        foreach (var variable in (YamlSequenceNode)StatefulSet["spec"]["template"]["spec"]["containers"][0]["env"])
        {
            var isLiteral = ((YamlMappingNode)variable).Children.TryGetValue("value", out var value);
            if (!isLiteral) $"{variable["valueFrom"]["fieldRef"]["fieldPath"]}".ShouldBe("status.podIP");
            environment[$"{variable["name"]}"] = isLiteral ? $"{value}" : AnyAddress;
        }

        return environment;
    }

    public static Dictionary<string, string> OfCompose()
    {
        var environment = OfImage();
        foreach (var (name, value) in (YamlMappingNode)Yaml("compose.yaml").Single()["x-node"]["environment"])
            environment[$"{name}"] = $"{value}";
        return environment;
    }

    /// <summary>The script with which the compose file creates its secret.</summary>
    public static string SecretOfCompose => $"{Yaml("compose.yaml").Single()["services"]["secret"]["command"][0]}";

    public static Dictionary<string, string> OfUnit() => Assignments("orders.service", "Environment=");

    static Dictionary<string, string> OfImage() => Assignments("Dockerfile", "ENV ")
        .Where(variable => variable.Key != "PATH").ToDictionary();

    static Dictionary<string, string> Assignments(string file, string prefix) => File.ReadLines(PathOf(file))
        .Where(line => line.StartsWith(prefix, StringComparison.Ordinal))
        .Select(line => line[prefix.Length..].Split('=', 2)).ToDictionary(parts => parts[0], parts => parts[1]);

    public static IEnumerable<YamlNode> Yaml(string file)
    {
        var stream = new YamlStream();
        stream.Load(new Parser(new StringReader(File.ReadAllText(PathOf(file)))));
        return stream.Documents.Select(document => document.RootNode);
    }
}
