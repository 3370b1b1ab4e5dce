namespace AkkaRaft.Benchmarks.Contenders.Template;

/// <summary>The service of <c>dotnet new akkaraft</c>, loaded through its HTTP endpoints.</summary>
/// <param name="isTuned">Compiled ahead of time, and with the runtime settings of the other contenders. Otherwise as
/// <c>dotnet publish</c> leaves it, and without any environment variable.</param>
/// <param name="workshop">Keeps the published service for other runs; null to publish it for this one.</param>
internal sealed class TemplateContender(bool isTuned, string? workshop = null) : IContender
{
    public string Name => isTuned ? "template-tuned" : "template";

    public string Title => isTuned ? "the tuned service" : "the service as published";

    public string Durability => new Raft.RaftContender().Durability;

    public Task<string?> WhyMissing() => Task.FromResult<string?>(null);

    public async Task<IContenderCluster> Start(string folder, int nodes) =>
        await TemplateCluster.Start(await TemplateBuild.Publish(workshop ?? folder, isTuned), isTuned, folder, nodes);

    public Task<IStoreClient> Connect(string endpoints) => Task.FromResult<IStoreClient>(new SeatsClient(endpoints));
}
