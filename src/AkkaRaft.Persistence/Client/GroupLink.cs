using System.Runtime.CompilerServices;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Setup;

namespace AkkaRaft.Persistence.Client;

/// <summary>Sends commands and queries to the persistence group, and retries them while that is safe.</summary>
/// <param name="find">Waits for this process's client of the group.</param>
/// <param name="timeouts">How long to retry.</param>
internal sealed class GroupLink(Func<TimeSpan, CancellationToken, Task<RaftClient>> find, Timeouts timeouts)
{
    /// <summary>The bytes that commands, rows and pages add to an operation (one write for a persistence id).</summary>
    const int Overhead = 4096;

    static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(50);

    volatile RaftClient? _client;
    volatile bool _hasAnswered;

    public Timeouts Timeouts => timeouts;

    /// <summary>The size limit of an operation. Actors read before they write, so the client exists by then.</summary>
    public int MaxOperationBytes => (_client?.Settings is { } limits
        ? Math.Max(limits.MaxCommandSize, limits.MaxPayloadSize)
        : GroupDefaults.MaxPayloadSize) - Overhead;

    /// <summary>The size up to which operations share a command, which then needs no fragments.</summary>
    public int BatchBytes => Math.Min(_client?.Settings.MaxCommandSize ?? int.MaxValue, 64 * 1024) - Overhead;

    /// <summary>Whether a retry may succeed without an operator.</summary>
    public static bool IsTransient(Exception error) => error
        is NotLeaderException { IsOtherCluster: false } or OverloadedException or CommandNotAgreedException
        or OutcomeUnknownException or ResultUnavailableException or QueryFailedException { AwaitsUpgrade: true };

    public async ValueTask<RaftClient> Client(CancellationToken cancel) =>
        _client ??= await find(timeouts.Startup, cancel).NoContext();

    public CommandRejectedException TooLarge(string what, long bytes) => new(
        $"{what} has {bytes} bytes with its metadata, and the limit is {MaxOperationBytes}. Nothing of it was stored. "
        + "Store less at a time, or keep large data elsewhere.") { IsTooLarge = true };

    /// <returns>The ordinals of the operations that were refused.</returns>
    public async Task<HashSet<int>> Write(IReadOnlyCollection<ReadOnlyMemory<byte>> operations)
    {
        var command = Operation.Command(operations);
        // The client already retries within its session. A retry here is a new command, so the first must not be
        // applied.
        return Operation.RefusedIn(await Retried(timeouts.Request,
            (client, left) => client.Propose<byte[]>(command, left),
            error => error.IsSurelyNotApplied, CancellationToken.None).NoContext());
    }

    /// <summary>Reads one page linearizably. Until the first answer, the startup timeout applies.</summary>
    public Task<Page> Read(PageQuery query, CancellationToken cancel) =>
        Read(query, _hasAnswered ? timeouts.Request : timeouts.Startup, cancel);

    public async Task<Page> Read(PageQuery query, TimeSpan timeout, CancellationToken cancel)
    {
        var bytes = query.ToBytes();
        var answer = await Retried(timeout,
            (client, left) => client.Query<byte[]>(bytes, ReadConsistency.Linearizable, left, cancel),
            _ => true, cancel).NoContext();
        _hasAnswered = true;
        return Page.Read(answer);
    }

    /// <summary>All pages of a query. Each is read when the one before has been taken.</summary>
    public async IAsyncEnumerable<Page> Pages(PageQuery query, [EnumeratorCancellation] CancellationToken cancel)
    {
        while (!query.IsEmpty)
        {
            var page = await Read(query, cancel).NoContext();
            yield return page;
            query = query.Following(page);
        }
    }

    async Task<byte[]> Retried(TimeSpan timeout, Func<RaftClient, TimeSpan, Task<byte[]>> send,
        Func<RaftException, bool> isSafe, CancellationToken cancel)
    {
        var (client, time) = (await Client(cancel).NoContext(), TimeProvider.System);
        var (began, left) = (time.GetTimestamp(), timeout);
        while (true)
        {
            try
            {
                return await send(client, left).NoContext();
            }
            catch (RaftException error) when (IsTransient(error) && isSafe(error))
            {
                var pause = (error as OverloadedException)?.RetryAfter ?? Backoff;
                left = timeout - time.GetElapsedTime(began) - pause;
                if (left < Backoff) throw;
                await Task.Delay(pause, time, cancel).NoContext();
            }
        }
    }
}
