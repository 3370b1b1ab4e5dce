using Akka.Event;
using Akka.Remote.Transport;

namespace AkkaRaft.Transport;

/// <summary>Logs each rejected connection at most once a minute: Akka.Remote retries several times a second.</summary>
internal sealed class RefusalLog(ILoggingAdapter log, TimeProvider time)
{
    /// <summary>Limits memory and log, whatever unknown peers send.</summary>
    const int MaxRemembered = 64;

    static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    readonly Lock _lock = new();
    readonly Dictionary<string, long> _loggedAt = new(StringComparer.Ordinal);

    /// <summary>Logs why a connection is refused, and returns the exception that ends it.</summary>
    public InvalidAssociationException Refuse(string why)
    {
        Warn(why);
        return new InvalidAssociationException(why);
    }

    /// <param name="message">The warning.</param>
    /// <param name="key">What makes two warnings the same, if their texts differ in details such as a port.</param>
    public void Warn(string message, string? key = null)
    {
        key ??= message;
        lock (_lock)
        {
            if (_loggedAt.TryGetValue(key, out var before) && time.GetElapsedTime(before) < Pause) return;
            if (_loggedAt.Count >= MaxRemembered && !_loggedAt.ContainsKey(key))
            {
                foreach (var old in _loggedAt.Where(one => time.GetElapsedTime(one.Value) >= Pause).ToList())
                    _loggedAt.Remove(old.Key);
                if (_loggedAt.Count >= MaxRemembered) return;
            }

            _loggedAt[key] = time.GetTimestamp();
        }

        log.Warning("{0}", message);
    }
}
