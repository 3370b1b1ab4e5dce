using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>
/// The base of a replicated state machine that keeps its state in tables. Declare them in the constructor with
/// <see cref="Table{TKey, TValue}"/> and <see cref="Cell{T}"/>, and register handlers with <c>Command</c> and
/// <c>Query</c>. The library takes the snapshots and compares the replicas. Prefer
/// <see cref="TransactionalStateMachine"/>: without it, handlers run on every node, and must be deterministic
/// (docs/deterministic-machines.md).
/// </summary>
/// <remarks>
/// <para>Each command is a transaction. If its handler throws, its writes are rolled back, the caller gets a
/// <see cref="CommandFailedException"/>, and the group keeps serving.</para>
/// <para>Keep no other state: a field is in no snapshot, and is not rolled back.</para>
/// </remarks>
public abstract class TableStateMachine : RaftStateMachine
{
    readonly TableStore _store;

    /// <summary>Creates a machine whose state is in tables from the start.</summary>
    protected TableStateMachine() : this(since: 1)
    {
    }

    /// <summary>
    /// Creates a machine that moves its state from fields to tables in a rolling upgrade. Until the group runs that
    /// version, its fields and their <c>Snapshot</c> registration are used. The <c>Version</c> step copies them.
    /// </summary>
    /// <param name="since">The version from which the state is in tables.</param>
    protected TableStateMachine(int since)
    {
        Definition.Add(_store = new TableStore(Scope, Replicated, since), since);
        Scope.TablesSince = since;
    }

    /// <summary>Declares a table. Its rows are ordered by key, equally on all nodes and in all cultures.</summary>
    /// <typeparam name="TKey">A string, an integer, an enum, bool, double, decimal, Guid, a date or time,
    /// <c>byte[]</c>, a type with an <see cref="IPayloadConverter{T, TStored}"/>, or a tuple or record of these. With
    /// any other type the node refuses to start. A record must not have its own <c>Equals</c>. The type cannot change
    /// once the table is deployed.</typeparam>
    /// <typeparam name="TValue">Any type that a command could have. It may change as docs/changing-types.md
    /// says.</typeparam>
    /// <param name="name">The name under which it is stored.</param>
    /// <exception cref="ArgumentException">The name is in use, or the type cannot be a key.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected Table<TKey, TValue> Table<TKey, TValue>(string name) where TKey : notnull
    {
        var keys = new KeyType(typeof(TKey));
        return new Table<TKey, TValue>(_store, Declare<TValue>(name, keys), keys);
    }

    /// <summary>Declares a single value.</summary>
    /// <typeparam name="T">Any type that a command could have.</typeparam>
    /// <param name="name">The name under which it is stored.</param>
    /// <param name="initial">The value until the first write: a constant. Unless the machine is transactional, it must
    /// be the same in every build.</param>
    /// <exception cref="ArgumentException">The name is in use.</exception>
    /// <exception cref="InvalidOperationException">The state machine has started.</exception>
    protected Cell<T> Cell<T>(string name, T initial = default!) =>
        new(_store, Declare<T>(name, keys: null, initial), initial);

    /// <summary>Deletes a table or cell, declared or not. Removing its declaration does not delete it.</summary>
    /// <param name="name">Its name.</param>
    /// <exception cref="InvalidOperationException">No migration step is running.</exception>
    protected void DropTable(string name) => _store.Drop(name);

    /// <summary>Moves all rows of a table or cell to another one, without copying them.</summary>
    /// <param name="from">The old name, declared or not.</param>
    /// <param name="to">A declared, empty one with the same type of keys.</param>
    /// <exception cref="InvalidOperationException">No migration step is running, or the target does not
    /// fit.</exception>
    protected void RenameTable(string from, string to) => _store.Rename(from, to);

    StoredTable Declare<TValue>(string name, KeyType? keys, object? initial = null)
    {
        Definition.ToRegister($"\"{name}\"");
        return _store.Declare(name, keys, typeof(TValue), initial);
    }
}
