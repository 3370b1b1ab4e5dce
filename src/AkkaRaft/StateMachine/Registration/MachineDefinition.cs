using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>What a state machine's constructor registers. Nothing changes it once the machine has started.</summary>
internal sealed class MachineDefinition(Type type)
{
    // The registered snapshot forms (value, stream or tables), by the first version that uses each.
    readonly SortedList<int, IUserState> _states = [];
    bool _isClosed;

    /// <summary>The user's class, for error messages.</summary>
    public Type Type => type;

    public MachineHandlers Commands { get; } = new("command");

    public MachineHandlers Queries { get; } = new("query");

    public MachineVersions Versions { get; } = new();

    public ActionDeclarations Actions { get; } = new();

    public RefusalRules Refusals { get; } = new();

    public HandlerServices Services { get; } = new();

    /// <summary>The version from which handlers run on the leader; null for a deterministic machine.</summary>
    public int? TransactionsSince { get; set; }

    /// <summary>The application's checksum, by which replicas are compared instead of their snapshots.</summary>
    public Func<long>? Checksum { get; set; }

    /// <summary>The result types that the registrations declare.</summary>
    public IReadOnlyList<Type> ResultTypes =>
        [.. Commands.ResultTypes.Union(Queries.ResultTypes).Union(Refusals.DetailTypes)
            .Union(Tables?.Indexes.All.Any(index => index.IsUnique) == true ? [typeof(DuplicateKey)] : [])];

    /// <summary>The machine's tables; null if no version has any.</summary>
    public TableStore? Tables { get; private set; }

    /// <summary>Returns this definition; throws if the state machine has already started.</summary>
    /// <param name="what">The subject of the error's sentence.</param>
    public MachineDefinition ToRegister(string what) => !_isClosed ? this : throw new InvalidOperationException(
        $"{what} was registered after the state machine started, so that nodes could differ. Register it in the "
        + "constructor.");

    public void Add(IUserState state, int since = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(since, 1);
        if (_states.TryAdd(since, state))
        {
            Tables = _states.Values.OfType<TableStore>().FirstOrDefault();
            return;
        }

        throw new ArgumentException(_states[since].Form == Proto.SnapshotForm.Tables
            ? "A machine with tables takes its snapshots itself. Remove the Snapshot registration, and keep the state "
            + "in tables. To move from fields to tables, call base(since: N) with the Version that copies them."
            : "Snapshots are registered twice. Keep one of the two, or give the newer one the version from which it "
            + "counts, with since.");
    }

    /// <summary>The snapshot form that a version of the machine uses; null if it takes no snapshots.</summary>
    public IUserState? StateAt(int version)
    {
        var index = _states.Count - 1;
        while (index > 0 && _states.GetKeyAtIndex(index) > version) index--;
        return index < 0 ? null : _states.GetValueAtIndex(index);
    }

    /// <summary>Ends the registrations, and describes them to the node.</summary>
    public MachineStarted Close(IPayloadCodec codec)
    {
        _isClosed = true;
        var started = new MachineStarted(Commands.Types, Queries.Types, ResultTypes)
        {
            Type = Type,
            TakesSnapshots = _states.Count > 0,
            TablesSince = _states.Where(state => state.Value.Form == Proto.SnapshotForm.Tables)
                .Select(state => (int?)state.Key).FirstOrDefault(),
            TransactionsSince = TransactionsSince,
            LongQueries = Queries.LongTypes,
            HasChecksum = Checksum is not null,
            HasValueState = _states.Values.Any(state => state.Form == Proto.SnapshotForm.Value),
            StateTypes = [.. _states.Values.SelectMany(state => state.Types).Concat(Actions.Types).Distinct()],
            Actions = Actions,
            WhyNoServices = Services.WhyIncomplete(),
            Since = Commands.Since,
            Retired = Commands.Retired,
            Version = Versions.Newest,
            WhyInvalid = MachineKinds.WhyInvalid(this),
        };
        List<string?> errors = [.. _states.Values.Select(state => state.Open(codec, started.Types)), WhyInvalidForm()];
        return started with
        {
            WhyNoSnapshots = errors.Find(why => why is not null),
            Indexes = Tables?.Indexes.Capabilities ?? [],
            Expiries = [.. Tables?.Indexes.Tables.Select(table => table.Expiry?.Entries?.Name).OfType<string>() ?? []],
            Tables = [.. Tables?.All.Select(table => table.Keys!) ?? []],
            Rows = [.. Tables?.All.Where(table => table.ValueType is not null)
                .Select(table => new DeclaredRows(table.Name, table.ValueType!, table.IsTracked)) ?? []],
        };
    }

    string? WhyInvalidForm() => _states.Keys switch
    {
        [.., var last] when last > Versions.Newest =>
            $"a form of the state counts since version {last}, which is not declared. Add Version({last}).",
        // Before that version the fields would be in no snapshot.
        [> 1, ..] when _states.GetValueAtIndex(0).Form == Proto.SnapshotForm.Tables =>
            "the state is in tables only since a later version, and the fields before it have no Snapshot "
            + "registration. Keep the registration. Once the group runs that version, call base() instead.",
        _ => null,
    };
}
