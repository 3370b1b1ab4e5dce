using AkkaRaft.Serialization;

namespace AkkaRaft.Transport;

/// <summary>
/// Keeps restricted peers and serializers that are not <see cref="SafeSerializers"/> apart: a system has one or the
/// other. A state machine that needs such a serializer wins, or its stored data could not be read.
/// </summary>
internal sealed class SerializerGate
{
    readonly Lock _lock = new();
    PayloadCodec? _codec;
    bool _hasAdmitted;
    volatile string? _refusal;

    /// <summary>Why restricted peers are refused; null if they are not.</summary>
    public string? Refusal => _refusal;

    /// <summary>Called before the system's first node can get a request.</summary>
    public void Protect(PayloadCodec codec)
    {
        lock (_lock)
        {
            _codec = codec;
            codec.ReadsOnlySafe = _hasAdmitted;
        }
    }

    /// <summary>Admits a restricted peer, or returns why it is refused.</summary>
    public string? Admit(bool isEnforced)
    {
        lock (_lock)
        {
            if (!_hasAdmitted) _refusal ??= _codec?.WhyUnsafe(_ => true);
            if (_refusal is not null || !isEnforced) return _refusal;
            // A client in the node's process may register a type with such a serializer later.
            _hasAdmitted = true;
            _codec?.ReadsOnlySafe = true;
            return null;
        }
    }

    /// <summary>Refuses restricted peers from now on, and lets all serializers read.</summary>
    /// <param name="why">The binding that needs it.</param>
    /// <param name="closeRestricted">Closes the connections of the peers that were admitted before.</param>
    public void Yield(string why, Action closeRestricted)
    {
        lock (_lock)
        {
            (_refusal, _hasAdmitted) = (why, false);
            closeRestricted();
            _codec?.ReadsOnlySafe = false;
        }
    }
}
