using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using AkkaRaft.Coordination.Keys;
using AkkaRaft.Coordination.Leases;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination;

/// <summary>
/// A replicated, ordered key-value store for configuration and metadata (docs/key-value.md). It is linearizable and
/// thread-safe, and has the timeouts and errors of its <see cref="RaftClient"/>.
/// </summary>
/// <remarks>A key has 1 to 1,024 bytes in UTF-8, and a value at most 1.5 MiB.</remarks>
public sealed class KeyValueStore
{
    /// <summary>The longest key, in UTF-8. It is also the limit for the name and the owner of a lock.</summary>
    public const int MaxKeyBytes = 1024;

    /// <summary>The longest value.</summary>
    public const int MaxValueBytes = 1536 * 1024;

    readonly Connection _group;
    readonly WatchReaders _watches;
    readonly PageReader _pages;

    /// <summary>Uses a group of <see cref="CoordinationMachine"/>. In a host, inject the store instead.</summary>
    public KeyValueStore(RaftClient client, CoordinationOptions? options = null) : this(new Connection(client, options))
    {
    }

    internal KeyValueStore(Connection group) =>
        (_group, _watches, _pages) = (group, new WatchReaders(group), new PageReader(group));

    /// <summary>Reads a key; null if it is missing.</summary>
    public async Task<KeyEntry?> Get(string key, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        StoredKey.In(await _group.Query(new GetKey(KeyLimits.Checked(key)), cancellationToken, consistency).NoContext())
            ?.At(key);

    /// <summary>Reads a page of the keys that start with a prefix. Each page is linearizable by itself.</summary>
    /// <param name="prefix">Empty for all keys.</param>
    /// <param name="from">The <see cref="KeyPage.Next"/> of the previous page.</param>
    /// <param name="limit">The most entries.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task<KeyPage> Prefix(string prefix, string? from = null, int limit = 1000,
        CancellationToken cancellationToken = default) => Page(prefix, from ?? "", null, limit, cancellationToken);

    /// <summary>Reads a page of the keys in a range.</summary>
    /// <param name="from">The lowest key, or the <see cref="KeyPage.Next"/> of the previous page.</param>
    /// <param name="before">The lowest key that is left out; null for no end.</param>
    /// <param name="limit">The most entries.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task<KeyPage> Range(string from, string? before, int limit = 1000,
        CancellationToken cancellationToken = default) => Page("", from, before, limit, cancellationToken);

    /// <summary>Writes a value, and returns its revision. The key ends with the lease; without one it stays.</summary>
    /// <inheritdoc cref="Transact" path="/exception" />
    public async Task<long> Put(string key, ReadOnlyMemory<byte> value, KeyLease? lease = null,
        CancellationToken cancellationToken = default) => lease is null
        ? PutKey.RevisionIn(await _group.Propose<byte[]>(PutKey.Command(key, value.Span), cancellationToken)
            .NoContext())
        : (await Transact([], [KeyOperation.Put(key, value.Span, lease)], null, cancellationToken).NoContext())
            .Revision;

    /// <summary>Writes text, in UTF-8, and returns its revision.</summary>
    /// <inheritdoc cref="Transact" path="/exception" />
    public Task<long> Put(string key, string value, KeyLease? lease = null,
        CancellationToken cancellationToken = default) => Put(key, KeyLimits.BytesOf(value), lease, cancellationToken);

    /// <summary>
    /// Writes a value only if the key's revision is the expected one; 0 expects a missing key. Unless a lease is given,
    /// the key keeps the one that it has.
    /// </summary>
    /// <returns>Whether it was written.</returns>
    /// <inheritdoc cref="Transact" path="/exception" />
    public async Task<bool> CompareAndSet(string key, long expectedRevision, ReadOnlyMemory<byte> value,
        KeyLease? lease = null, CancellationToken cancellationToken = default)
    {
        var put = lease is null ? KeyOperation.Replace(key, value.Span) : KeyOperation.Put(key, value.Span, lease);
        return (await Transact([KeyCondition.RevisionIs(key, expectedRevision)], [put], null, cancellationToken)
            .NoContext()).Succeeded;
    }

    /// <inheritdoc cref="CompareAndSet(string, long, ReadOnlyMemory{byte}, KeyLease, CancellationToken)" />
    public Task<bool> CompareAndSet(string key, long expectedRevision, string value, KeyLease? lease = null,
        CancellationToken cancellationToken = default) =>
        CompareAndSet(key, expectedRevision, KeyLimits.BytesOf(value), lease, cancellationToken);

    /// <summary>Deletes a key, and returns whether it existed.</summary>
    public async Task<bool> Delete(string key, CancellationToken cancellationToken = default) =>
        (await Transact([], [KeyOperation.Delete(key)], null, cancellationToken).NoContext()).Deleted > 0;

    /// <summary>Atomically checks conditions and runs one of two branches. Each list has at most 128 items.</summary>
    /// <param name="conditions">All must hold.</param>
    /// <param name="then">Runs if they do.</param>
    /// <param name="otherwise">Runs if one does not.</param>
    /// <param name="cancellationToken">Ends the wait; the transaction may still be applied.</param>
    /// <exception cref="QuotaExceededException">The store is full.</exception>
    /// <exception cref="LeaseEndedException">The lease of a put has ended.</exception>
    public async Task<TransactionResult> Transact(IEnumerable<KeyCondition> conditions, IEnumerable<KeyOperation> then,
        IEnumerable<KeyOperation>? otherwise = null, CancellationToken cancellationToken = default)
    {
        var transact = new Transact(Listed(conditions), Listed(then), Listed(otherwise ?? []));
        return await _group.Propose(transact, null, cancellationToken).NoContext() switch
        {
            { Result: { } result } => result,
            { Exceeded: { } quota } => throw new QuotaExceededException(quota),
            { ReadsTooMuch: true } => throw new InvalidOperationException("The values that this transaction reads have "
                + $"more than {KeyLimits.MaxReadBytes} bytes. Nothing was changed. Read them with Get, and compare "
                + "their revisions in the transaction."),
            var refused => throw new LeaseEndedException(refused.EndedLease),
        };
    }

    /// <summary>
    /// Writes a key that exists while this process runs, such as its address. Unlike a key of
    /// <see cref="GrantLease"/>, it is written again after an outage.
    /// </summary>
    /// <param name="key">A value that it already has is replaced.</param>
    /// <param name="value">The value.</param>
    /// <param name="duration">How long the key outlives this process: 1 second to 1 day.</param>
    /// <param name="cancellationToken">Ends the wait for the first write.</param>
    /// <inheritdoc cref="Transact" path="/exception" />
    public Task<KeyRegistration> Register(string key, ReadOnlyMemory<byte> value, TimeSpan duration,
        CancellationToken cancellationToken = default) =>
        KeyRegistration.Start(this, _group, KeyOperation.Put(key, value.Span), duration, cancellationToken);

    /// <inheritdoc cref="Register(string, ReadOnlyMemory{byte}, TimeSpan, CancellationToken)" />
    public Task<KeyRegistration> Register(string key, string value, TimeSpan duration,
        CancellationToken cancellationToken = default) =>
        Register(key, KeyLimits.BytesOf(value), duration, cancellationToken);

    /// <summary>
    /// Grants a lease for keys that shall disappear with this process. A long outage also ends it permanently: for a
    /// key that must come back, use <see cref="Register(string, string, TimeSpan, CancellationToken)"/>.
    /// </summary>
    /// <param name="duration">How long the keys outlive the last renewal: 1 second to 1 day.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<KeyLease> GrantLease(TimeSpan duration, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, TimeSpan.FromDays(1));
        return new KeyLease(_group, await RenewedLease.Grant(_group, duration, cancellationToken).NoContext());
    }

    /// <summary>
    /// Streams each revision that changes a key with a prefix, in order and with no gap or repeat. It continues through
    /// failovers until it is canceled.
    /// </summary>
    /// <param name="prefix">Empty for all keys.</param>
    /// <param name="afterRevision">That of a <see cref="KeyPage"/>, a write, or the last changes that were
    /// read; 0 for all changes, while the first is still retained.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="RevisionCompactedException">The changes after the revision are not available.</exception>
    public async IAsyncEnumerable<KeyChanges> Watch(string prefix, long afterRevision,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        KeyLimits.Checked(prefix, mayBeEmpty: true);
        while (true)
        {
            var watcher = await _watches.Join(prefix, afterRevision, cancellationToken).NoContext();
            try
            {
                using var waking = cancellationToken.Register(watcher.Wake);
                while (await watcher.Next(cancellationToken).NoContext() is { } changes) yield return changes;
            }
            finally
            {
                _watches.Leave(watcher);
            }

            if (watcher.Failure is { } failure) ExceptionDispatchInfo.Throw(failure);
            afterRevision = watcher.Reached;
        }
    }

    /// <summary>The store's size and its limit.</summary>
    public Task<KeyQuota> GetQuota(CancellationToken cancellationToken = default) =>
        _group.Query(new GetQuota(), cancellationToken);

    /// <summary>Sets the limit of the store's size, for all nodes. The default is 256 MiB.</summary>
    public Task SetQuota(long bytes, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        return _group.Propose(new SetQuota(bytes), null, cancellationToken);
    }

    static T[] Listed<T>(IEnumerable<T> items, [CallerArgumentExpression(nameof(items))] string name = "")
    {
        ArgumentNullException.ThrowIfNull(items, name);
        T[] all = [.. items];
        return all.Length <= KeyLimits.MaxOperations && !Array.Exists(all, item => item is null) ? all
            : throw new ArgumentException($"A transaction takes at most {KeyLimits.MaxOperations} items in each list, "
                + "and no null.", name);
    }

    Task<KeyPage> Page(string prefix, string from, string? before, int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        return _pages.Read(new GetKeys(KeyLimits.Checked(prefix, mayBeEmpty: true),
            KeyLimits.Checked(from, mayBeEmpty: true),
            before is null ? null : KeyLimits.Checked(before, mayBeEmpty: true), limit), cancellationToken);
    }
}
