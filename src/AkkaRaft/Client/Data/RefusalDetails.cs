using System.Collections.Concurrent;
using Akka.Event;
using AkkaRaft.Serialization;

namespace AkkaRaft.Client;

/// <summary>
/// Decodes the details of a client's refusals. It runs when a caller asks for a detail, so the application's
/// constructors and converters never run in the client's actor.
/// </summary>
internal sealed class RefusalDetails(IPayloadCodec codec, ILoggingAdapter log)
{
    const int MaxWarnings = 100;

    readonly ConcurrentDictionary<string, bool> _warned = [];

    /// <inheritdoc cref="DetailReader" />
    public object? Read(Payload detail, Type? expected)
    {
        try
        {
            if (expected is not null) codec.Admit([expected]);
        }
        catch (ArgumentException)
        {
            // A caller may ask for any base type of the detail, including one that cannot be registered.
        }

        try
        {
            return codec.Decode(detail);
        }
        catch (PayloadUnreadableException cause)
        {
            if (_warned.Count < MaxWarnings && _warned.TryAdd(detail.Manifest, true))
                log.Warning("a request was refused with a detail that this process cannot read, so the Detail of its "
                    + "RequestRefusedException is null. {0}", QuotedError.WithoutOutcome(cause.Message));
            return null;
        }
    }
}
