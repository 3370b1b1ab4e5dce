using YamlDotNet.RepresentationModel;

namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>The Dockerfile's image, with the commands, variables and volumes of compose.yaml.</summary>
[Trait("Category", "Smoke"), Collection(ServiceImage.Users)]
public sealed class ComposeTests(ServiceImage image, ITestOutputHelper output) : ClusterTest(output)
{
    static readonly YamlNode Compose = DeployFiles.Yaml("compose.yaml").Single();

    [FactWith(Sandbox.Prerequisites)]
    public Task The_image_forms_a_cluster_takes_a_backup_and_stops_cleanly() => WithFolder(async folder =>
    {
        await image.WhenBuilt();
        await using var box = await Sandbox.Open(folder);
        var secret = image.Container(box, 4, [], await VolumesOf(box, "secret"));
        await secret.Start([.. ListOf("secret", "entrypoint"), .. ListOf("secret", "command")]);
        (await secret.Exited.WaitAsync(Sandbox.Patience)).ShouldBe(0);

        var variables = ((YamlMappingNode)Compose["x-node"]["environment"]).Select(one => $"{one.Key}={one.Value}");
        List<Guest> nodes = [];
        for (var node = 0; node < 3; node++)
        {
            nodes.Add(image.Container(box, node, variables, await VolumesOf(box, $"orders-{node}")));
            await nodes[node].Start(image.Entrypoint);
        }

        var seats = new SeatService(box);
        await seats.WhenReady(0, 1, 2);
        await seats.Reserve(0, "A1", "ann");
        await nodes[1].Until("akkaraft status | grep Leader");
        await nodes[2].Until("akkaraft archive");
        await seats.HasMetricsOnlyOnTheirOwnPort(0);
        (await nodes[0].Succeeds("stat --format %a $Raft__Secret")).ShouldBe("600");
        (await nodes[0].Stop(Patience)).ShouldBe(0);
        (await seats.BuyerOf(2, "A1")).ShouldBe("ann");
    });

    static string[] ListOf(string service, string key) =>
        [.. ((YamlSequenceNode)Compose["services"][service][key]).Select(item => $"{item}")];

    /// <summary>As in Docker, a new volume is a copy of the image's folder, with its owner.</summary>
    async Task<string[]> VolumesOf(Sandbox box, string service)
    {
        var volumes = ListOf(service, "volumes");
        foreach (var parts in volumes.Select(volume => volume.Split(':')))
            await box.Succeeds($"test -d {parts[0]} || cp --archive '{image.Files}{parts[1]}' {parts[0]}");
        return volumes;
    }
}
