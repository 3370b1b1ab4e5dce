using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator;

/// <summary>
/// The scenarios of the simulator. Few keys make clients conflict, and unique values identify each read's writer.
/// </summary>
public static class Hunts
{
    /// <summary>Users of the TestKit opt in to these; every hunt with faults has them.</summary>
    const FaultKinds Everywhere = FaultKinds.LocalClients | FaultKinds.SlowStateMachine | FaultKinds.IdlePeriods
        | FaultKinds.LongOutages | FaultKinds.Corruption;

    /// <summary>With auto-join, in short runs: most of what can go wrong does so while the cluster forms.</summary>
    static readonly Faults Joins = Faults.Members.Plus(FaultKinds.Disk);

    static readonly Faults LongJoins = WithOptIns(Joins);

    const string OnDisk = "-on-disk";
    const string Archived = "-archived";
    const string Actors = "-actors";

    /// <summary>Those that switch are deterministic at first, and with upgrades begin in an older release.</summary>
    static readonly string[] Transactional =
        ["bank", "reminders", "switch", "switch-actions", "migration", "indexes", "market", "vault"];

    public static readonly IReadOnlyList<string> Kinds =
    [
        "map", "register", "counter", "tables", "actions", "coordination", $"tables{OnDisk}", $"actions{OnDisk}",
        $"coordination{OnDisk}", .. Transactional, .. Transactional.Select(machine => machine + OnDisk),
    ];

    /// <summary>Each kind of machine, also with a log archive, and with clients that use their actors.</summary>
    public static readonly IReadOnlyList<string> Machines =
        [.. Kinds, .. Kinds.Select(kind => kind + Archived), .. Kinds.Select(kind => kind + Actors)];

    public static readonly IReadOnlyDictionary<string, Faults> Profiles = new Dictionary<string, Faults>(
        StringComparer.OrdinalIgnoreCase)
    {
        [nameof(Faults.Calm)] = Faults.Calm,
        [nameof(Faults.Members)] = WithOptIns(Faults.Members),
        [nameof(Faults.Network)] = WithOptIns(Faults.Network),
        [nameof(Faults.Disk)] = WithOptIns(Faults.Disk),
        [nameof(Faults.Crashes)] = WithOptIns(Faults.Crashes),
        [nameof(Faults.Transfers)] = WithOptIns(Faults.Transfers),
        [nameof(Faults.Recoveries)] = WithOptIns(Faults.Recoveries),
        [nameof(Faults.Upgrades)] = WithOptIns(Faults.Upgrades),
        [nameof(Faults.All)] = WithOptIns(Faults.All),
        [nameof(Joins)] = Joins,
        [nameof(LongJoins)] = LongJoins,
    };

    static readonly SequentialModel Map = new KeyValueModel(input => input switch
    {
        Put put => new KeyValueInput.Put(put.Key, put.Value),
        Delete delete => new KeyValueInput.Delete(delete.Key),
        Add add => new KeyValueInput.CompareAndSet(add.Key, null, add.Value),
        _ => new KeyValueInput.Get(((Get)input).Key),
    });

    static readonly SequentialModel Register = new RegisterModel(input => input is Set set
        ? new RegisterInput.Set(set.Value) : new RegisterInput.Get());

    static readonly SequentialModel Counter = new CounterModel(input => input is Increase more
        ? new CounterInput.Add(more.Amount) : new CounterInput.Get());

    public static Action<Scenario> Of(string machine, Faults faults) =>
        machine.EndsWith(Actors, StringComparison.Ordinal) ? Of(machine[..^Actors.Length], faults) + UseActors
        : machine.EndsWith(Archived, StringComparison.Ordinal)
            ? Of(machine[..^Archived.Length], faults) + (cluster => cluster.HasArchive = true)
            : machine.EndsWith(OnDisk, StringComparison.Ordinal) ? Of(machine[..^OnDisk.Length], faults) + MoveToDisk
            : InMemory(machine, faults);

    static Faults WithOptIns(Faults faults) => faults.Plus(Everywhere)
        .Plus(Fault.HandlerThrowsOnce, Fault.StateMachineHang, Fault.BusyProcesses, Fault.FalseAlarms, Fault.Overload,
            Fault.StoppedHandler);

    // Without faults each command must get its turn, so the other clients must not fill a tiny queue of the leader.
    static void UseActors(Scenario cluster)
    {
        cluster.UseActors(clients: 2);
        var own = cluster.ChangeSettings;
        if (cluster.FaultProfile == Faults.Calm)
            cluster.Settings(settings => own(settings).With("max-pending-proposals = 50"));
    }

    static void MoveToDisk(Scenario cluster)
    {
        var own = cluster.ChangeSettings;
        cluster.Settings(settings => own(settings).With("table-store = disk"));
    }

    static Action<Scenario> InMemory(string machine, Faults faults) =>
        Define(machine, faults) + (cluster =>
        {
            cluster.HasPreviousFormat = true;
            if (faults == Joins || faults == LongJoins) cluster.AutoJoin();
        });

    /// <summary>The next releases of the register, the counter and the actions are the first ones.</summary>
    static Action<Scenario> Define(string machine, Faults faults) => machine switch
    {
        "map" when (faults.Kinds & FaultKinds.Upgrades) != 0 => cluster => cluster
            .StateMachine(() => new MapMachine()).NextStateMachine(() => new MapInCents()).Faults(faults)
            .Fingerprint(of => ((MapMachine)of).State).Clients(5, MapInputsOfBothReleases).LocalReads()
            .Check(history => Linearizability.Of(MapUpgrade.In(history), MapUpgrade.Model)),
        "map" => cluster => cluster.StateMachine(() => new MapMachine()).Faults(faults)
            .Fingerprint(of => ((MapMachine)of).State)
            .Clients(5, MapInput).LocalReads().Check(history => Linearizability.Of(history, Map)),
        "register" => cluster => cluster
            .StateMachine(() => new RegisterMachine()).NextStateMachine(() => new RegisterMachine()).Faults(faults)
            .Fingerprint(of => ((RegisterMachine)of).Value)
            .Clients(4, RegisterInputs).LocalReads().Check(history => Linearizability.Of(history, Register)),
        "counter" => cluster => cluster
            .StateMachine(() => new CounterMachine()).NextStateMachine(() => new CounterMachine()).Faults(faults)
            .Fingerprint(of => ((CounterMachine)of).Value)
            .Clients(3, CounterInputs).LocalReads().Check(history => Linearizability.Of(history, Counter)),
        "tables" => cluster => cluster
            .StateMachine(() => new Ledger()).NextStateMachine(() => new FixedLedger()).Faults(faults)
            .WithLedgerClients(hasKeys: false),
        "switch" when (faults.Kinds & FaultKinds.Upgrades) != 0 => cluster => cluster
            .StateMachine(() => new Ledger()).NextStateMachine(() => new SwitchedLedger()).Faults(faults)
            .WithLedgerClients(),
        "switch" => cluster => cluster.StateMachine(() => new SwitchedLedger()).Faults(faults).WithLedgerClients(),
        "bank" => cluster => cluster.StateMachine(() => new Bank()).NextStateMachine(() => new Bank()).Faults(faults)
            .WithSmallEntries().Clients(5, BankInput).LocalReads().Check(history => Bank.Check(history)),
        "actions" => cluster => cluster
            .StateMachine(() => new Reminders()).NextStateMachine(() => new Reminders()).Faults(faults)
            .WithReminderClients(),
        "reminders" => cluster => cluster.StateMachine(() => new TransactionalReminders())
            .NextStateMachine(() => new TransactionalReminders()).Faults(faults).WithReminderClients(),
        "switch-actions" when (faults.Kinds & FaultKinds.Upgrades) != 0 => cluster => cluster
            .StateMachine(() => new Reminders()).NextStateMachine(() => new TransactionalReminders(since: 2))
            .Faults(faults).WithReminderClients(),
        "switch-actions" => cluster => cluster
            .StateMachine(() => new TransactionalReminders(since: 2)).Faults(faults).WithReminderClients(),
        "migration" or "indexes" => cluster =>
            cluster.Faults(faults.Plus(FaultKinds.Upgrades)).WithMigration(hasIndexes: machine == "indexes"),
        "market" => cluster => Watching.MarketApplication.Define(cluster.Faults(faults)),
        "vault" => cluster => Purging.PurgedDataIsGone.Define(cluster.Faults(faults)),
        "coordination" => cluster => Coordinating.CoordinationHunt.Define(cluster.Faults(faults)),
        _ => throw new ArgumentOutOfRangeException(nameof(machine), machine,
            $"There is no such machine. There are: {string.Join(", ", Machines)}."),
    };

    static Scenario WithSmallEntries(this Scenario cluster) => cluster
        .Settings(settings => settings.WithInternal(old => old with { AppendMaxBytes = 8192 })
            .With("state-check-interval = 1s, idempotency.retention = 3s")
            .With("max-command-size = 2KiB, max-payload-size = 64KiB"));

    static void WithMigration(this Scenario cluster, bool hasIndexes)
    {
        var smallEntries = cluster.WithSmallEntries().ChangeSettings;
        cluster.StateMachine(() => new Migrating.OldStock(hasIndexes))
            .NextStateMachine(() => new Migrating.NewStock(hasIndexes))
            // The next build's unique index is built over the duplicates that the old one has admitted.
            .Settings(settings => smallEntries(settings)
                .With(Settings.SettingKeys.MigrationTimeout, Migrating.MigrationFaults.Timeout)
                .With(Settings.SettingKeys.AcceptSchema, hasIndexes ? StateMachine.BuildTrial.AnySchema : ""))
            .Clients(5, MapInput).LocalReads().Check(history => Linearizability.Of(history, Map))
            .Application = running => new Migrating.MigrationFaults(running);
    }

    static Scenario WithLedgerClients(this Scenario cluster, bool hasKeys = true) => cluster.WithSmallEntries()
        .Clients(5, hasKeys ? LedgerInputWithKeys : LedgerInput).LocalReads()
        .Check(history => Linearizability.Of(history, new LedgerModel()));

    static Scenario WithReminderClients(this Scenario cluster) => cluster
        .Settings(settings => settings.WithInternal(old => old with { AppendMaxBytes = 5000 })
            .With("state-check-interval = 2s, max-command-size = 512B, feed { max-changes = 8, max-age = 5m }")
            .With("outbox { max-messages = 30, max-concurrent = 3, max-attempts = 3 }")
            .With("outbox { timeout = 1s, backoff-min = 20ms }"))
        .Fingerprint(of => ((Reminders)of).Audit()).Outbox((message, _) => new Charged(((Charge)message).Token))
        .Clients(3, Reminders.Input);

    static object MapInput(SimulationRandom random)
    {
        var key = $"k{random.Between(1, 4)}";
        return random.Between(0, 9) switch
        {
            < 4 => new Get(key),
            < 8 => new Put(key, random.Between(0, 1_000_000)),
            8 => new Delete(key),
            _ => new Add(key, random.Between(0, 1_000_000)),
        };
    }

    static object MapInputsOfBothReleases(SimulationRandom random) => random.Between(0, 9) switch
    {
        0 => new Take($"k{random.Between(1, 4)}"),
        1 or 2 => new Raise($"k{random.Between(1, 4)}", random.Between(1, 99)),
        _ => MapInput(random),
    };

    static object LedgerInput(SimulationRandom random)
    {
        var (key, value) = ($"k{random.Between(1, 4)}", random.Between(0, 1_000_000));
        return random.Between(0, 39) switch
        {
            < 12 => new Get(key),
            < 22 => new Put(key, value),
            < 25 => new Delete(key),
            < 32 => new Withdraw(key, value / 2),
            < 37 => new Halve(key),
            < 39 => new PutLarge(key, value, Ledger.PaddingOf(value)),
            _ => new GetLarge(key),
        };
    }

    static object BankInput(SimulationRandom random) => random.Between(0, 9) switch
    {
        0 => new Issue(random.Between(1, 40)),
        1 => new FindReceipt(random.Between(1, 40)),
        _ => LedgerInputWithKeys(random),
    };

    /// <summary>All clients share a few keys. A key nearly always comes with the same command.</summary>
    static object LedgerInputWithKeys(SimulationRandom random)
    {
        if (random.Chance(0.75)) return LedgerInput(random);
        var number = random.Between(1, 12);
        var account = $"k{(random.Chance(0.05) ? random.Between(1, 4) : 1 + (number % 4))}";
        object command = number switch
        {
            < 4 => new Halve(account),
            < 9 => new Withdraw(account, number * 1000),
            < 12 => new Put(account, number * 100_000),
            _ => new PutLarge(account, 900_000, Ledger.PaddingOf(900_000)),
        };
        return command.WithIdempotencyKey($"request {number}");
    }

    static object RegisterInputs(SimulationRandom random) => random.Chance(0.4)
        ? new Read()
        : new Set(random.Between(0, 1_000_000));

    static object CounterInputs(SimulationRandom random) => random.Chance(0.3) ? new Read()
        : new Increase(random.Between(1, 9));
}
