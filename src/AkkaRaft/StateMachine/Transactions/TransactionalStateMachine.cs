using System.Runtime.CompilerServices;
using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>
/// The base of a replicated state machine whose handlers are ordinary code. Each command runs on the leader as a
/// transaction, and the group replicates what it wrote. Declare tables and handlers in the constructor, with
/// <c>Table</c>, <c>Cell</c>, <c>Command</c> and <c>Query</c>.
/// </summary>
/// <remarks>
/// <para>A handler may read the clock, random numbers, configuration and injected services, and you can edit and deploy
/// it like any other code: what was acknowledged never changes. Each <see cref="Migration"/> runs there too.</para>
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
        IdempotencyTables.Declare(Definition.Tables!);
        if (since == 1) Definition.Tables!.Indexes.WhyClosed = null;
    }

    /// <summary>
    /// The clock of this node. Unlike <c>DateTime.UtcNow</c>, it follows the virtual time of a
    /// <c>MachineTester</c> or a simulated cluster. Read it in a handler, not in the constructor.
    /// </summary>
    protected TimeProvider Clock => Scope.OutsideSelector(NodeTime, nameof(Clock));

    /// <summary>
    /// Declares a step that changes the stored data before any handler of this build runs, like a migration of EF Core.
    /// A node with a pending step stays in standby, and rehearses the step. The group runs it as one transaction when a
    /// majority of its voters has this build. After that, older builds refuse to start (docs/upgrades.md).
    /// </summary>
    /// <param name="number">2 for the first step, then 3, and so on. Keep the step as long as a group or a backup may
    /// have an older version. After that, <c>Version(number)</c> takes its place.</param>
    /// <param name="step">Changes the tables. It runs several times, and only one run takes effect. If it throws,
    /// nothing is changed, and the previous build keeps serving.</param>
    /// <exception cref="ArgumentException">The number is declared already, or is not above the version from which the
    /// machine is transactional.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Migration(int number, Action step)
    {
        ArgumentNullException.ThrowIfNull(step);
        if (number > 1 && number <= Definition.TransactionsSince)
            throw new ArgumentOutOfRangeException(nameof(number), number, "Up to version "
                + $"{Definition.TransactionsSince}, steps run on every node. Declare this step with Version.");
        Definition.ToRegister($"Migration {number}").Versions.AddMigration(number, step);
    }

    /// <summary>
    /// Registers the handler of a query that reads many rows, such as a report. It runs on another thread and sees all
    /// tables as they were when it began, so commands do not wait for it (docs/long-queries.md).
    /// </summary>
    /// <remarks>
    /// Other handlers run meanwhile, so it must not use <c>Context</c>, or a service that is not thread-safe. A node
    /// runs two long queries at a time, and stops one at its caller's timeout.
    /// </remarks>
    /// <typeparam name="TQuery">The exact, concrete type of the query.</typeparam>
    /// <typeparam name="TResult">The type of the answer.</typeparam>
    /// <param name="handler">Answers from the state. If it throws, only the query fails.</param>
    /// <param name="since">In a machine that switches to transactions, the version from which it is used.</param>
    /// <exception cref="ArgumentException">The type is registered already or not concrete, or the handler is
    /// asynchronous.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void LongQuery<TQuery, TResult>(Func<TQuery, TResult> handler, int since = 1) where TQuery : notnull =>
        LongQueries(handler).Add(typeof(TQuery), typeof(TResult), handler, query => handler((TQuery)query), since,
            isLong: true);

    /// <inheritdoc cref="LongQuery{TQuery, TResult}" />
    [OverloadResolutionPriority(-1)]
    protected void LongQuery<TQuery>(Func<TQuery, object?> handler, int since = 1) where TQuery : notnull =>
        LongQueries(handler).Add(typeof(TQuery), null, handler, query => handler((TQuery)query), since, isLong: true);

    /// <summary>Registers the handler of a long query that takes services as further parameters.</summary>
    /// <inheritdoc cref="LongQuery{TQuery, TResult}" path="/remarks|/param|/exception" />
    [OverloadResolutionPriority(-2)]
    protected void LongQuery(Delegate handler, int since = 1) =>
        InjectedHandler.Register(handler, since, LongQueries(handler), Definition.Services, isLong: true);

    /// <summary>
    /// Declares an exception as a refusal, so that it does not count as a bug. If the handler of a command or query
    /// throws it, the caller gets a <see cref="RequestRefusedException"/> with the exception's message.
    /// </summary>
    /// <typeparam name="TException">Includes derived types, unless they have a declaration of their own.</typeparam>
    /// <param name="status">The refusal's HTTP status code, from 400 to 599.</param>
    /// <exception cref="ArgumentException">The type is declared already, or the status is out of range.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Refuse<TException>(int status = RefusalData.DefaultStatus) where TException : Exception =>
        Definition.ToRegister("A refusal").Refusals.Add(typeof(TException), status);

    /// <summary>
    /// Declares an exception as a refusal with a typed <see cref="RequestRefusedException.Detail"/>:
    /// <c>Refuse((DomainException e) => new Problem(e.Field), status: 400)</c>.
    /// </summary>
    /// <typeparam name="TException">Includes derived types, unless they have a declaration of their own.</typeparam>
    /// <typeparam name="TDetail">A type that could also be a result. This registers it.</typeparam>
    /// <param name="detail">Creates the detail, which is omitted if it exceeds 16 KiB. If this function throws, the
    /// request fails as it does for a bug in its handler.</param>
    /// <param name="status">The refusal's HTTP status code, from 400 to 599.</param>
    /// <inheritdoc cref="Refuse{TException}(int)" path="/exception" />
    protected void Refuse<TException, TDetail>(Func<TException, TDetail> detail, int status = RefusalData.DefaultStatus)
        where TException : Exception
    {
        ArgumentNullException.ThrowIfNull(detail);
        Definition.ToRegister("A refusal").Refusals
            .Add(typeof(TException), status, typeof(TDetail), thrown => detail((TException)thrown));
    }

    /// <summary>
    /// Declares a table that stores what handlers change in its objects: <c>Table("users", (User user) => user.Id)</c>.
    /// It stores the same rows as <c>Table&lt;TKey, TValue&gt;(name)</c>, so switching needs no migration.
    /// </summary>
    /// <typeparam name="TKey">A type of keys, as for <see cref="TableStateMachine.Table{TKey, TValue}"/>.</typeparam>
    /// <typeparam name="TValue">A class or record. It may change as docs/changing-types.md says.</typeparam>
    /// <param name="name">The name under which it is stored.</param>
    /// <param name="key">Gives the key of a value. A command that changes the key of a row fails.</param>
    /// <exception cref="ArgumentException">The name is in use, or the type cannot be a key.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started, or still has the <c>since</c> with
    /// which it switches from deterministic handlers.</exception>
    protected TrackedTable<TKey, TValue> Table<TKey, TValue>(string name, Func<TValue, TKey> key)
        where TKey : notnull where TValue : class
    {
        ArgumentNullException.ThrowIfNull(key);
        Definition.ToRegister($"\"{name}\"");
        // Before the switch, tracking would make this node differ from the old build, and its absence would lose data.
        if (Definition.TransactionsSince is > 1 and var since)
            throw new InvalidOperationException($"\"{name}\" cannot be a tracked table yet, because the handlers of "
                + $"this machine run on every node until version {since}. Declare it without a key selector. Once the "
                + $"group has switched, remove \"since: {since}\" from the call of the base constructor, and add the "
                + "selector (docs/deterministic-machines.md).");
        return new TrackedTable<TKey, TValue>(Definition.Tables!, name, key);
    }

    MachineHandlers LongQueries(Delegate handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        if (handler.Method.ReturnType == typeof(void))
            throw new ArgumentException("The handler of a long query returns nothing. Return the answer.");
        Scope.AllowViews();
        return Definition.ToRegister("A long query").Queries;
    }
}
