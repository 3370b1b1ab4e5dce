using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Tells the operator that idempotency keys are running out of space, before callers notice it.</summary>
internal sealed class IdempotencySpaceWarning(NodeContext context)
{
    const double WarnFrom = 0.8;

    readonly Throttle _warnings = new(TimeSpan.FromMinutes(10));
    readonly Throttle _errors = new(TimeSpan.FromMinutes(1));
    readonly IdempotencySpaceForecast _forecast = new(context.Settings.IdempotencyRetention);

    /// <inheritdoc cref="RaftActionStatus.NeededKeyBytes" />
    long NeededBytes => (long)(_forecast.BytesAt(context.Now.Monotonic) / WarnFrom) is var needed
        && needed > context.Settings.IdempotencyMaxBytes ? needed : 0;

    public void Check(IdempotencyUsage usage)
    {
        if (usage == default) return;
        _forecast.Add(usage, context.Now.Monotonic);
        var (needed, max) = (NeededBytes, context.Settings.IdempotencyMaxBytes);
        var isFull = usage.LiveBytes >= max;
        if (needed == 0 || !(isFull ? _errors : _warnings).TryPass(context.Now.Monotonic)) return;
        var text = string.Create(CultureInfo.InvariantCulture,
            $"node {context.Id}: at the present rate, idempotency keys need at least {needed} bytes, and "
            + $"{SettingKeys.IdempotencyMaxBytes} allows {max}. Commands with a new key "
            + $"{(isFull ? "are refused until older keys expire" : "will be refused at that limit")}. "
            + $"Raise the limit, shorten {SettingKeys.IdempotencyRetention}, or return smaller results.");
        if (isFull) context.Log.Error("{0}", text);
        else context.Log.Warning("{0}", text);
    }

    public RaftStatus AddTo(RaftStatus status) =>
        status with { Actions = status.Actions with { NeededKeyBytes = NeededBytes } };
}
