using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Hosting.Reading;

/// <summary>Turns a node's settings into those of a single-node group, for development and tests.</summary>
internal static class SingleNode
{
    public const string Id = "1";
    public const string Host = "127.0.0.1";
    public const string Address = Host + ":4051";
    public const string DataDir = "raft-data";

    /// <summary>Whether the settings name neither this node nor any members.</summary>
    public static bool IsWanted(RaftSettings settings) =>
        settings is { NodeId.Value: null, Members.Count: 0, Join: false, AutoJoin: false };

    /// <summary>Makes the node a durable single-node group, with a default data folder.</summary>
    /// <remarks>Types change with every run, so a schema that does not fit the data causes only a warning.</remarks>
    public static RaftSettings ForDevelopment(RaftSettings settings, string system, string address, string folder) =>
        Alone(settings, system, address).With(SettingKeys.AcceptSchema, BuildTrial.AnySchema)
            .WithDataDir(settings.DataDir.Length > 0 ? settings.DataDir : Path.Combine(folder, DataDir));

    /// <summary>Makes the node its group's only member. Options may override the default address.</summary>
    public static RaftSettings At(RaftSettings settings, string address = Address) =>
        settings.WithNodeId(new NodeId(Id)).WithMembers(new RaftMember(new NodeId(Id), address));

    /// <summary>Overrides all settings for membership and storage.</summary>
    public static RaftSettings InMemory(RaftSettings settings, string system, string address) =>
        Alone(settings, system, address).WithInternal(old => old with { AllowInMemoryJournal = true }).With("""
            join = off, auto-join = off, discovery = "", data-dir = "", trace-file = "", table-store = memory
            journal.plugin-id = "akka.persistence.journal.inmem"
            snapshot.plugin-id = "akka.persistence.snapshot-store.inmem"
            """);

    static RaftSettings Alone(RaftSettings settings, string system, string address) => At(settings, address)
        .WithClusterId(settings.ClusterId.Value is null ? new ClusterId(system) : settings.ClusterId);
}
