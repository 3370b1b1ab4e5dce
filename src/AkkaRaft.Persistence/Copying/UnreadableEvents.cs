using System.Collections.Concurrent;
using System.Data.Common;
using Akka.Pattern;

namespace AkkaRaft.Persistence.Copying;

/// <summary>Bisects to find the events that another plug-in cannot read; its errors do not name them.</summary>
/// <param name="read">Reads and discards the events of an id from one number to another.</param>
/// <param name="highest">Gives an id's highest number.</param>
internal sealed class UnreadableEvents(Func<string, long, long, Task> read, Func<string, Task<long>> highest)
{
    readonly ConcurrentDictionary<string, List<long>> _skipped = [];
    readonly Lock _choosing = new();

    public long Count => _skipped.Values.Sum(numbers => (long)numbers.Count);

    /// <summary>Whether an unreadable event may be the cause: not for storage errors or specific ones.</summary>
    public static bool MayExplain(Exception? error) => error is null
        || (error is not (DbException or TimeoutException or Akka.Actor.AskTimeoutException or OpenCircuitException
                or OperationCanceledException or OutOfMemoryException or RaftException or JournalMismatchException
                or UnreadableEventException) && MayExplain(error.InnerException));

    /// <exception cref="UnreadableEventException"><paramref name="skip"/> returned false.</exception>
    public async Task Find(string id, Func<UnreadableEventException, bool> skip)
    {
        await Bisect(1, await highest(id).NoContext()).NoContext();

        async Task Bisect(long from, long to)
        {
            if (from > to || await ErrorOf(id, from, to).NoContext() is null) return;
            if (from < to)
            {
                var middle = from + ((to - from) / 2);
                await Bisect(from, middle).NoContext();
                await Bisect(middle + 1, to).NoContext();
                return;
            }

            // An outage must not pass for an unreadable event: the journal must answer, and the event fail again.
            await highest(id).NoContext();
            if (await ErrorOf(id, from, to).NoContext() is not { } cause) return;
            var error = new UnreadableEventException(id, from, null,
                ", or leave it out with --skip-unreadable (ImportSkipping in code)", cause);
            lock (_choosing) _skipped.GetOrAdd(id, _ => []).Add(skip(error) ? from : throw error);
        }
    }

    public bool IsSkipped(string id, long number) => _skipped.GetValueOrDefault(id)?.Contains(number) == true;

    /// <summary>The parts of a range that lie between the skipped events.</summary>
    public IEnumerable<(long From, long To)> Around(string id, long from, long to)
    {
        foreach (var number in _skipped.GetValueOrDefault(id) ?? [])
        {
            if (number < from || number > to) continue;
            if (from < number) yield return (from, number - 1);
            from = number + 1;
        }

        if (from <= to) yield return (from, to);
    }

    async Task<Exception?> ErrorOf(string id, long from, long to)
    {
        try
        {
            await read(id, from, to).NoContext();
            return null;
        }
        catch (Exception error) when (MayExplain(error))
        {
            return error is AggregateException wrapped ? wrapped.GetBaseException() : error;
        }
    }
}
