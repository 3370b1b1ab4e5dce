using Akka.Event;

namespace AkkaRaft.Transport;

/// <summary>Logs each rejected connection at most once a minute: Akka.Remote retries several times a second.</summary>
internal sealed class RefusalLog(ILoggingAdapter log, TimeProvider time)
{
    /// <summary>Limits memory and log, whatever unknown peers send.</summary>
    const int MaxRemembered = 64;

    static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    readonly Lock _lock = new();
    readonly Dictionary<string, long> _loggedAt = new(StringComparer.Ordinal);

    public void Warn(string message)
    {
        lock (_lock)
        {
            if (_loggedAt.TryGetValue(message, out var before) && time.GetElapsedTime(before) < Pause) return;
            if (_loggedAt.Count >= MaxRemembered && !_loggedAt.ContainsKey(message))
            {
                foreach (var old in _loggedAt.Where(one => time.GetElapsedTime(one.Value) >= Pause).ToList())
                    _loggedAt.Remove(old.Key);
                if (_loggedAt.Count >= MaxRemembered) return;
            }

            _loggedAt[message] = time.GetTimestamp();
        }

        log.Warning("{0}", message);
    }
}
