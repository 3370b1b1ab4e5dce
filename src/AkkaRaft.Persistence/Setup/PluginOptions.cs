using Akka.Configuration;
using Akka.Persistence.Hosting;

namespace AkkaRaft.Persistence.Setup;

/// <summary>Lets Akka.Persistence.Hosting add event adapters and health checks.</summary>
internal sealed class RaftJournalOptions(bool isDefault) : JournalOptions(isDefault)
{
    public override string Identifier { get; set; } = "raft";

    protected override Config InternalDefaultConfig =>
        RaftPersistence.PluginConfig().GetConfig(RaftPersistence.JournalPluginId);
}

/// <inheritdoc cref="RaftJournalOptions" />
internal sealed class RaftSnapshotOptions(bool isDefault) : SnapshotOptions(isDefault)
{
    public override string Identifier { get; set; } = "raft";

    protected override Config InternalDefaultConfig =>
        RaftPersistence.PluginConfig().GetConfig(RaftPersistence.SnapshotPluginId);
}
