using Akka.Event;
using AkkaRaft.Settings;

namespace AkkaRaft.Node;

/// <summary>Tells the operator that idempotency keys are running out of space, before callers notice it.</summary>
internal sealed class KeySpaceWarning(NodeContext context)
{
    const double WarnFrom = 0.8;

    readonly Throttle _warnings = new(TimeSpan.FromMinutes(10));
    readonly Throttle _errors = new(TimeSpan.FromMinutes(1));

    /// <param name="bytes">Of the keys that have not expired; 0 if unknown.</param>
    public void Check(long bytes)
    {
        if (bytes == 0) return;
        var max = context.Settings.IdempotencyMaxBytes;
        var isFull = bytes >= max;
        if (bytes < WarnFrom * max || !(isFull ? _errors : _warnings).TryPass(context.Now.Monotonic)) return;
        var text = string.Create(CultureInfo.InvariantCulture,
            $"node {context.Id}: idempotency keys take {bytes} bytes, and {SettingKeys.IdempotencyMaxBytes} allows "
            + $"{max}. Commands with a new key {(isFull ? "are" : "will soon be")} refused until older keys expire. "
            + $"Raise the limit, shorten {SettingKeys.IdempotencyRetention}, or return smaller results.");
        if (isFull) context.Log.Error("{0}", text);
        else context.Log.Warning("{0}", text);
    }
}
