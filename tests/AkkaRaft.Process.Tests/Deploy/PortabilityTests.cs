using YamlDotNet.RepresentationModel;

namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>What the deployment files may assume of a machine or cluster. Only the workflow runs them on one.</summary>
public sealed class PortabilityTests
{
    static YamlNode Pod => DeployFiles.StatefulSet["spec"]["template"]["spec"];

    [Fact]
    public void The_manifest_fits_one_small_machine_with_local_volumes()
    {
        DeployFiles.Yaml("kubernetes.yaml").SelectMany(document => document.AllNodes).OfType<YamlScalarNode>()
            .Select(node => node.Value)
            .Intersect(["ReadWriteMany", "storageClassName", "requiredDuringSchedulingIgnoredDuringExecution"])
            .ShouldBeEmpty();
        $"{Pod["containers"][0]["resources"]["requests"]["cpu"]}".ShouldMatch(@"^[12]\d\dm$");
    }

    [Fact]
    public void The_pods_meet_the_restricted_security_level()
    {
        var (pod, container) = (Pod["securityContext"], Pod["containers"][0]["securityContext"]);

        $"{pod["runAsNonRoot"]} {pod["seccompProfile"]["type"]}".ShouldBe("true RuntimeDefault");
        $"{container["allowPrivilegeEscalation"]} {container["capabilities"]["drop"][0]}".ShouldBe("false ALL");
    }

    [Fact]
    public void The_maintenance_patch_removes_every_probe()
    {
        var patch = DeployFiles.Yaml("maintenance.yaml").Single()["spec"]["template"]["spec"]["containers"][0];
        var container = (YamlMappingNode)Pod["containers"][0];

        $"{patch["name"]}".ShouldBe($"{container["name"]}");
        container.Children.Keys.Where(key => $"{key}".EndsWith("Probe", StringComparison.Ordinal))
            .Select(probe => $"{patch[probe]}").ShouldBe(["null", "null", "null"]);
    }

    [Fact]
    public void The_unit_has_no_setting_that_the_tool_would_miss() =>
        DeployFiles.OfUnit().Keys.ShouldNotContain(name => name.StartsWith("Raft", StringComparison.Ordinal));

    [Fact]
    public void The_image_takes_its_programs_from_a_build_stage() => File.ReadLines(DeployFiles.PathOf("Dockerfile"))
        .Reverse().TakeWhile(line => !line.StartsWith("FROM ", StringComparison.Ordinal))
        .Where(line => line.StartsWith("COPY ", StringComparison.Ordinal))
        .Select(line => line.Split(' ')[1]).Distinct().ShouldBe(["--from=build"]);

    [Fact]
    public void Runners_SDK_and_base_image_are_pinned()
    {
        RepositoryRoot.Read(".github", "workflows", "ci.yml").ShouldNotMatch(@"-latest|\d\.x\b");
        File.ReadAllText(DeployFiles.PathOf("Dockerfile")).ShouldMatch(@"FROM ubuntu:[a-z]+-\d{8}");
    }
}
