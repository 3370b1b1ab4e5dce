using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>
/// The base of a replicated state machine whose handlers are ordinary code. Each command runs on the leader as a
/// transaction, and the group replicates what it wrote. Declare tables and handlers in the constructor, with
/// <c>Table</c>, <c>Cell</c>, <c>Command</c> and <c>Query</c>.
/// </summary>
/// <remarks>
/// <para>A handler may read the clock, random numbers, configuration and injected services, and you can edit and deploy
/// it like any other code: what was acknowledged never changes. Only <c>Version</c> steps run on every node, and must
/// be deterministic.</para>
/// <para>A handler may run more than once for one command, and only one run takes effect. So side effects belong in an
/// <c>Outbox</c>, and state in tables, not in fields. It is synchronous, and holds up the group while it runs. If it
/// throws, or writes more than 16 MiB, the command fails and changes nothing.</para>
/// </remarks>
public abstract class TransactionalStateMachine : TableStateMachine
{
    /// <summary>Creates the machine of a group that is transactional from its start, or has switched.</summary>
    protected TransactionalStateMachine() : this(since: 1)
    {
    }

    /// <summary>
    /// Creates a machine that switches a group from deterministic handlers in a rolling upgrade. Until the group runs
    /// that version, its handlers run on every node, and must stay as they were.
    /// </summary>
    /// <param name="since">The version from which handlers run on the leader, declared with <c>Version</c>.</param>
    /// <param name="tablesSince">The version from which the state is in tables, if it was in fields before.</param>
    /// <exception cref="ArgumentOutOfRangeException">The tables would begin after the transactions.</exception>
    protected TransactionalStateMachine(int since, int tablesSince = 1) : base(tablesSince)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(since, tablesSince);
        Definition.TransactionsSince = since;
        KeyTables.Declare(Definition.Tables!);
    }

    /// <summary>
    /// The clock of this node. Unlike <c>DateTime.UtcNow</c>, it follows the virtual time of a
    /// <c>MachineTester</c> or a simulated cluster. Read it in a handler, not in the constructor.
    /// </summary>
    protected TimeProvider Clock => NodeTime;
}
