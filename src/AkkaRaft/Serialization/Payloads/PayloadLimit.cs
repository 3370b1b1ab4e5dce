using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Until it is disposed, bounds each payload that this thread writes or decompresses. The serializers check the bound
/// while they work, so an endless sequence or a huge string fails before it has used up the memory.
/// </summary>
/// <remarks>
/// It is ambient, because one value may pass through several encodings. It only bounds memory: the caller still checks
/// its own exact limit, which may be lower. Snapshots are written without a bound.
/// </remarks>
internal readonly ref struct PayloadLimit
{
    /// <summary>The bound of a deterministic machine's values. Replicas must agree, so it is no setting.</summary>
    const int MaxReplicatedBytes = 64 << 20;

    // JSON that is several times a message's limit may still fit in a shorter encoding (see PackedJson).
    const int MessageFactor = 16;
    const int MinMessageBytes = 16 << 20;
    const int MaxMessageBytes = 256 << 20;

    // 0 stands for no bound.
    [ThreadStatic]
    static int _current;

    readonly int _outer;

    public PayloadLimit(int bytes) => (_outer, _current) = (_current, bytes);

    public static bool IsSet => _current > 0;

    public static int Bytes => IsSet ? _current : int.MaxValue;

    /// <summary>For a request or an answer that may have this size in its shortest encoding.</summary>
    public static PayloadLimit ForMessage(int maxSize) =>
        new((int)Math.Clamp((long)MessageFactor * maxSize, MinMessageBytes, MaxMessageBytes));

    /// <summary>For a value that every replica writes. Entries of older formats had no bound, and replay so.</summary>
    public static PayloadLimit ForReplicas(int format) =>
        new(new ReplayRules(format).LimitsValues ? MaxReplicatedBytes : 0);

    /// <param name="bytes">The least size that the payload will have.</param>
    public static void Check(long bytes)
    {
        if (_current > 0 && bytes > _current) throw new ExceededException(_current);
    }

    /// <summary>Whether a codec has thrown this exception because of the bound.</summary>
    public static bool HasCaused(Exception error) => error.InnerException is ExceededException;

    public void Dispose() => _current = _outer;

    sealed class ExceededException(int limit) : SerializationException(
        $"it has more than {limit >> 20} MiB. Make it smaller, and check it for a sequence that never ends");
}
