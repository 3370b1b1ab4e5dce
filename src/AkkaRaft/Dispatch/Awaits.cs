using System.Runtime.CompilerServices;
using Akka.Dispatch;

namespace AkkaRaft;

/// <summary>
/// The libraries' <c>ConfigureAwait(false)</c>: a caller may block the only thread of its context on our task.
/// </summary>
/// <remarks>
/// Two kinds of scheduler are kept. Our own, since a continuation on the thread pool would escape a simulation. And an
/// actor's, so that work ends with its actor: a lock is never handed to one that has stopped.
/// </remarks>
internal static class Awaits
{
    static bool Stays => TaskScheduler.Current is var current && current != TaskScheduler.Default
        && (current is ActorTaskScheduler
            || current.GetType().Namespace?.StartsWith("AkkaRaft.", StringComparison.Ordinal) == true);

    public static ConfiguredTaskAwaitable NoContext(this Task task, ConfigureAwaitOptions options = default) =>
        task.ConfigureAwait(Stays ? options | ConfigureAwaitOptions.ContinueOnCapturedContext : options);

    public static ConfiguredTaskAwaitable<T> NoContext<T>(this Task<T> task) => task.ConfigureAwait(Stays);

    public static ConfiguredValueTaskAwaitable NoContext(this ValueTask task) => task.ConfigureAwait(Stays);

    public static ConfiguredValueTaskAwaitable<T> NoContext<T>(this ValueTask<T> task) => task.ConfigureAwait(Stays);

    public static ConfiguredAsyncDisposable NoContext(this IAsyncDisposable held) => held.ConfigureAwait(Stays);

    public static ConfiguredCancelableAsyncEnumerable<T> NoContext<T>(this IAsyncEnumerable<T> items) =>
        items.ConfigureAwait(Stays);
}
