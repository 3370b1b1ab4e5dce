using System.Runtime.CompilerServices;

namespace AkkaRaft;

/// <summary>How a state machine changes while its group runs (docs/upgrades.md).</summary>
public abstract partial class RaftStateMachine
{
    /// <summary>
    /// The version that the group runs, in any handler. In a deterministic machine, it is below this build's newest
    /// <see cref="Version"/> until all members have that. A step sees the version to which the group is migrating.
    /// </summary>
    protected int MachineVersion => Visible.Version;

    /// <summary>
    /// Declares a version of a deterministic machine, to migrate its state or to change what its commands do. The group
    /// upgrades to it in one entry, once all members have it; until then each node behaves as the previous version.
    /// Afterwards a node without it refuses to start.
    /// </summary>
    /// <remarks>
    /// For a version after the one from which a machine is transactional, this declares a <c>Migration</c> without a
    /// step. Such a machine does not start if that version has an <paramref name="upgrade"/>, or is a handler's
    /// <c>since</c>.
    /// </remarks>
    /// <param name="number">2 for the first change, then 3, and so on. Keep a declaration as long as a group may have
    /// an older version.</param>
    /// <param name="upgrade">Turns the state of the version before into that of this one. It runs once on each node,
    /// and must be deterministic: no clock, randomness or I/O.</param>
    /// <exception cref="ArgumentException">The version is declared already, or less than 2.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Version(int number, Action? upgrade = null) =>
        Definition.ToRegister($"Version {number}").Versions.Add(number, upgrade);

    /// <summary>
    /// Registers what a deterministic group does with a command from a version on. Until then an older handler of the
    /// type runs; if there is none, the command is refused with a <see cref="CommandNotAgreedException"/>.
    /// </summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <param name="handler">Changes the state and returns the result; null for no result.</param>
    /// <param name="since">The version, declared with <see cref="Version"/>.</param>
    /// <exception cref="ArgumentException">The type is registered for that version already or not concrete, or the
    /// handler is asynchronous.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    [OverloadResolutionPriority(1)]
    protected void Command<TCommand>(Func<TCommand, object?> handler, int since) where TCommand : notnull =>
        CommandsFor<TCommand>().Add(typeof(TCommand), null, handler, command => handler((TCommand)command), since);

    /// <summary>Registers the handler, from a version on, of a command without a result.</summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <param name="handler">Changes the state.</param>
    /// <param name="since">The version, declared with <see cref="Version"/>.</param>
    /// <inheritdoc cref="Command{TCommand}(Func{TCommand, object}, int)" path="/exception" />
    protected void Command<TCommand>(Action<TCommand> handler, int since) where TCommand : notnull =>
        CommandsFor<TCommand>().Add(typeof(TCommand), null, handler, WithoutResult(handler), since);

    /// <summary>
    /// Registers the handler of a command from a version on, and its result type with the payload serializer.
    /// </summary>
    /// <typeparam name="TCommand">The exact, concrete type of the command.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="handler">Changes the state and returns the result; null for no result.</param>
    /// <param name="since">The version, declared with <see cref="Version"/>.</param>
    /// <inheritdoc cref="Command{TCommand}(Func{TCommand, object}, int)" path="/exception" />
    protected void Command<TCommand, TResult>(Func<TCommand, TResult> handler, int since) where TCommand : notnull =>
        CommandsFor<TCommand>().Add(typeof(TCommand), typeof(TResult), handler,
            command => handler((TCommand)command), since);

    /// <summary>
    /// In a deterministic machine, registers the handler of a query from a version on, for example because it reads a
    /// table that a step fills. Until then an older handler of the type answers; if there is none, the query fails.
    /// </summary>
    /// <typeparam name="TQuery">The exact, concrete type of the query.</typeparam>
    /// <param name="handler">Answers from the state; null is an answer.</param>
    /// <param name="since">The version, declared with <see cref="Version"/>.</param>
    /// <inheritdoc cref="Command{TCommand}(Func{TCommand, object}, int)" path="/exception" />
    protected void Query<TQuery>(Func<TQuery, object?> handler, int since) where TQuery : notnull =>
        QueriesFor<TQuery>().Add(typeof(TQuery), null, handler, query => handler((TQuery)query), since);

    /// <summary>
    /// Registers the handler of a query from a version on, and its answer's type with the payload serializer.
    /// </summary>
    /// <typeparam name="TQuery">The exact, concrete type of the query.</typeparam>
    /// <typeparam name="TResult">The type of the answer.</typeparam>
    /// <inheritdoc cref="Query{TQuery}(Func{TQuery, object}, int)" path="/param|/exception" />
    protected void Query<TQuery, TResult>(Func<TQuery, TResult> handler, int since) where TQuery : notnull =>
        QueriesFor<TQuery>().Add(typeof(TQuery), typeof(TResult), handler, query => handler((TQuery)query), since);

    /// <summary>
    /// Retires a command: leaders refuse it from now on, and it is definitely not applied. Its handler must stay for
    /// stored entries, and can be removed in the release after that. A <see cref="TransactionalStateMachine"/> stores
    /// no commands, so there you can delete the handler at once.
    /// </summary>
    /// <typeparam name="TCommand">The type of the command.</typeparam>
    /// <exception cref="ArgumentException">The command has no handler.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected void Retire<TCommand>() where TCommand : notnull => CommandsFor<TCommand>().Retire(typeof(TCommand));

    static Func<object, object?> WithoutResult<TCommand>(Action<TCommand> handler) => command =>
    {
        handler((TCommand)command);
        return null;
    };
}
