using Akka.Event;

namespace AkkaRaft.Transport;

/// <summary>Logs each refusal once a minute: Akka.Remote retries several times a second.</summary>
internal sealed class RefusalLog(ILoggingAdapter log, TimeProvider time)
{
    /// <summary>Limits memory and log, whatever unknown peers send.</summary>
    const int MaxRemembered = 64;

    static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    readonly Lock _lock = new();
    readonly Dictionary<string, long> _said = new(StringComparer.Ordinal);

    public void Say(string message)
    {
        lock (_lock)
        {
            if (_said.TryGetValue(message, out var before) && time.GetElapsedTime(before) < Pause) return;
            if (_said.Count >= MaxRemembered && !_said.ContainsKey(message))
            {
                foreach (var old in _said.Where(one => time.GetElapsedTime(one.Value) >= Pause).Select(one => one.Key)
                    .ToList()) _said.Remove(old);
                if (_said.Count >= MaxRemembered) return;
            }

            _said[message] = time.GetTimestamp();
        }

        log.Warning("{0}", message);
    }
}
