using System.Runtime.CompilerServices;
using Akka.Dispatch;

namespace AkkaRaft;

/// <summary>
/// Replaces <c>ConfigureAwait(false)</c> in the libraries. An await must not capture the caller's context, because the
/// caller may be blocking that context's only thread on our task.
/// </summary>
/// <remarks>
/// Two kinds of scheduler are still captured: AkkaRaft's own, because a continuation on the thread pool would escape a
/// simulation; and an actor's, so that work ends with its actor and a lock is never handed to a stopped one.
/// </remarks>
internal static class Awaits
{
    static bool CapturesScheduler => TaskScheduler.Current is var current && current != TaskScheduler.Default
        && (current is ActorTaskScheduler
            || current.GetType().Namespace?.StartsWith("AkkaRaft.", StringComparison.Ordinal) == true);

    public static ConfiguredTaskAwaitable NoContext(this Task task, ConfigureAwaitOptions options = default) =>
        task.ConfigureAwait(CapturesScheduler ? options | ConfigureAwaitOptions.ContinueOnCapturedContext : options);

    public static ConfiguredTaskAwaitable<T> NoContext<T>(this Task<T> task) => task.ConfigureAwait(CapturesScheduler);

    public static ConfiguredValueTaskAwaitable NoContext(this ValueTask task) => task.ConfigureAwait(CapturesScheduler);

    public static ConfiguredValueTaskAwaitable<T> NoContext<T>(this ValueTask<T> task) =>
        task.ConfigureAwait(CapturesScheduler);

    public static ConfiguredAsyncDisposable NoContext(this IAsyncDisposable held) =>
        held.ConfigureAwait(CapturesScheduler);

    public static ConfiguredCancelableAsyncEnumerable<T> NoContext<T>(this IAsyncEnumerable<T> items) =>
        items.ConfigureAwait(CapturesScheduler);
}
