using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Persistence.Hosting;

namespace AkkaRaft.Persistence.Setup;

/// <summary>Lets Akka.Persistence.Hosting add event adapters and health checks.</summary>
internal sealed class RaftJournalOptions(bool isDefault) : JournalOptions(isDefault)
{
    public override string Identifier { get; set; } = "raft";

    protected override Config InternalDefaultConfig =>
        RaftPersistence.PluginConfig().GetConfig(RaftPersistence.JournalPluginId);

    /// <summary>Removes the serializer setting, by which Akka.Hosting would override the user's HOCON.</summary>
    public static StringBuilder WithoutSerializer(StringBuilder hocon) =>
        new(Regex.Replace(hocon.ToString(), "(?m)^serializer = .*$", ""));

    protected override StringBuilder Build(StringBuilder sb) => WithoutSerializer(base.Build(sb));
}

/// <inheritdoc cref="RaftJournalOptions" />
internal sealed class RaftSnapshotOptions(bool isDefault) : SnapshotOptions(isDefault)
{
    public override string Identifier { get; set; } = "raft";

    protected override Config InternalDefaultConfig =>
        RaftPersistence.PluginConfig().GetConfig(RaftPersistence.SnapshotPluginId);

    protected override StringBuilder Build(StringBuilder sb) => RaftJournalOptions.WithoutSerializer(base.Build(sb));
}
