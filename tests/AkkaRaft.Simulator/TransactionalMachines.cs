using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator;

/// <summary>
/// What differs by node, by restart and by each run of a handler, and still repeats with the seed. It starts from the
/// node's monotonic clock at its first use, and is never rolled back.
/// </summary>
internal sealed class Variation(Func<TimeProvider> clock)
{
    public SimulationRandom Random => field ??= new SimulationRandom((ulong)clock().GetTimestamp(), "handlers");

    /// <summary>Stands for a setting, or for an edit of the handlers: 1 to 9, for the life of the machine.</summary>
    public int Setting => field = field > 0 ? field : Random.Between(1, 9);

    /// <summary>Throws now and then, more often on some nodes than on others.</summary>
    public void MayThrow()
    {
        if (Random.Chance(0.005 * Setting)) throw new InvalidOperationException($"Failure {Random.Bits()}.");
    }

    /// <summary>
    /// Does what the constructor of <see cref="TransactionalStateMachine"/> does, for a machine that inherits its
    /// handlers from a deterministic one.
    /// </summary>
    public static Variation Switch(TableStateMachine machine, int since)
    {
        machine.Definition.TransactionsSince = since;
        StateMachine.IdempotencyTables.Declare(machine.Definition.Tables!);
        return new Variation(() => machine.NodeTime);
    }
}

/// <summary>The ledger's next release, which is transactional from version 2 on.</summary>
public sealed class SwitchedLedger : Ledger
{
    public SwitchedLedger()
    {
        var variation = Variation.Switch(this, since: 2);
        var marks = Table<string, string>("marks");
        Version(2, upgrade: () =>
        {
            foreach (var (key, value) in Values) marks[key] = $"{value} at the switch";
        });
        Command((Halve halve) =>
        {
            var half = Halved(halve).Half;
            marks[halve.Key] = new string('x', variation.Random.Between(1, 600 * variation.Setting));
            variation.MayThrow();
            return half;
        }, since: 2);
    }
}

/// <summary>Reminders whose timers and results cancel other timers or throw, at random.</summary>
public sealed class TransactionalReminders : Reminders
{
    readonly Variation _variation;

    /// <param name="since">The version from which it is transactional.</param>
    public TransactionalReminders(int since = 1)
    {
        _variation = Variation.Switch(this, since);
        if (since > 1) Version(since);
    }

    protected override DateTimeOffset Now => Replicated.IsTransactional ? NodeTime.GetUtcNow() : base.Now;

    protected override void AfterAction(long token)
    {
        if (!Replicated.IsTransactional) return;
        if (_variation.Random.Chance(0.05 * _variation.Setting)) Cancel($"t{_variation.Random.Between(1, 5)}");
        if (token % 5 == 0 && _variation.Random.Chance(0.5)) throw new InvalidOperationException("unlucky");
    }
}
