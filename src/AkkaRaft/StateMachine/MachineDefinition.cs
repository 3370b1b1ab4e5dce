using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>What a state machine's constructor registers. Nothing changes it once the machine has started.</summary>
internal sealed class MachineDefinition(Type type)
{
    bool _isClosed;

    /// <summary>The user's class, for messages.</summary>
    public Type Type => type;

    public MachineHandlers Commands { get; } = new("command");

    public MachineHandlers Queries { get; } = new("query");

    public MachineVersions Versions { get; } = new();

    /// <summary>Null if the machine takes no snapshots.</summary>
    public IUserState? State { get; private set; }

    /// <summary>As far as the registrations name them.</summary>
    public IReadOnlyList<Type> ResultTypes => [.. Commands.ResultTypes.Union(Queries.ResultTypes)];

    /// <summary>Every registration passes here.</summary>
    /// <param name="what">The subject of the error's sentence.</param>
    public MachineDefinition ToRegister(string what) => !_isClosed ? this : throw new InvalidOperationException(
        $"{what} was registered after the state machine started, so that nodes could differ. Register it in the "
        + "constructor.");

    public void Add(IUserState state)
    {
        if (State is not null)
            throw new ArgumentException("Snapshots are registered twice. A state machine has one form of them; keep "
                + "one of the two.");
        State = state;
    }

    /// <summary>Ends the registrations, and describes them to the node.</summary>
    public MachineStarted Close(IPayloadCodec codec)
    {
        _isClosed = true;
        var started = new MachineStarted(Commands.Types, Queries.Types, ResultTypes)
        {
            TakesSnapshots = State is not null,
            SnapshotType = State?.ValueType,
            Since = Commands.Since,
            Retired = Commands.Retired,
            Version = Versions.Newest,
        };
        return started with { WhyNoSnapshots = State?.Open(codec, started.Types) };
    }
}
