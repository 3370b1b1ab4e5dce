using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>The commands and queries that this node's state machine handles.</summary>
internal sealed class MachineTypes(MachineStarted machine, IPayloadCodec? codec)
{
    readonly HashSet<Type> _commands = [.. machine.CommandTypes];
    readonly HashSet<Type> _queries = [.. machine.QueryTypes];

    public MachineStarted Machine => machine;

    /// <summary>What this node announces to its peers.</summary>
    public Capabilities Capabilities { get; } = new()
    {
        Commands = Capabilities.None.Commands.Union(machine.CommandTypes.SelectMany(type => Names(type, codec))),
        // With the queries, a transactional leader can find the member that answers one of a newer build.
        Members = codec?.ShapesForPeers(machine.CommandTypes.Concat(machine.StateTypes)
            .Concat(machine.TransactionsSince is null ? [] : machine.QueryTypes)) ?? Capabilities.None.Members,
        Indexes = Capabilities.None.Indexes.Union(machine.Indexes),
        Version = machine.Version,
        IsTransactional = machine.TransactionsSince is not null,
    };

    /// <summary>The names under which members may know a command.</summary>
    public IEnumerable<string> NamesOf(Type type) => Names(type, codec);

    public bool IsCommand(Type type) => _commands.Contains(type);

    public bool IsQuery(Type type) => _queries.Contains(type);

    /// <summary>Whether new commands of this type are refused, while stored ones are still applied.</summary>
    public bool IsRetired(Type type) => machine.Retired.Contains(type);

    static IEnumerable<string> Names(Type type, IPayloadCodec? codec) => codec?.NamesOf(type) ?? [TypeNames.Of(type)];

    /// <summary>The state machine version from which the group accepts the command.</summary>
    public int VersionOf(Type type) => machine.Since.GetValueOrDefault(type, 1);
}
