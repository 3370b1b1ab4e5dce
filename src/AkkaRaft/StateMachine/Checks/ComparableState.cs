using System.IO.Hashing;
using System.Runtime.InteropServices;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>The user's state at one index, to compare with other replicas. Any thread may read it.</summary>
/// <param name="Contracts">A hash of the state's types. Replicas with different ones cannot be compared.</param>
/// <param name="Count">The number of rows.</param>
/// <param name="Rows">The rows, ordered by table and key. A state in fields is one row.</param>
internal readonly record struct ComparableState(ulong Contracts, long Count, IEnumerable<ComparedRow> Rows)
{
    public static ComparableState OfValue(IPayloadCodec codec, Type type, object value) =>
        new(ContractsOf(codec, [type], [TypeNames.Of(type)]), 1, [new ComparedRow("", default, () => value)]);

    public static ulong ContractsOf(IPayloadCodec codec, IEnumerable<Type> types, IEnumerable<string> declarations) =>
        XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(string.Join('\n', declarations.Concat(
            codec.ShapesOf(types).Select(type => $"{type.Key}: {string.Join(' ', type.Value)}")))));
}

/// <summary>One row of a comparable state. Its value is decoded lazily: a search skips most rows.</summary>
internal readonly record struct ComparedRow(string Table, ReadOnlyMemory<byte> Key, Func<object?> Value)
{
    /// <summary>The value as its table stores it; null for a null value, and for state outside tables.</summary>
    public (ValueForm Form, ReadOnlyMemory<byte> Bytes)? Stored { get; init; }

    /// <summary>
    /// A value of a transactional group, which may be of another build. If this one cannot read it, or fills a member
    /// that it lacks with a new value each time, its bytes are compared: a transaction gave every replica the same.
    /// Only the machine's own types decide that, so all replicas with equal contracts decide alike.
    /// </summary>
    public static CanonicalBytes OfTransactional(Payload stored, IPayloadCodec codec)
    {
        using var rules = LegacyReading.ForComparison();
        try
        {
            var read = codec.Inspect(stored);
            var bytes = codec.Canonical(read.Value);
            var isStable = !read.IsOfOtherVersion
                || bytes.Span.SequenceEqual(codec.Canonical(codec.Inspect(stored).Value).Span);
            return new CanonicalBytes(isStable ? bytes : stored.Bytes);
        }
        catch (PayloadUnreadableException)
        {
            return new CanonicalBytes(stored.Bytes);
        }
    }

    /// <summary>Hashes the decoded value, so that it does not matter which build wrote the bytes.</summary>
    /// <param name="codec">The machine's codec.</param>
    /// <param name="isOfBytes">Whether to hash <see cref="Stored"/> instead, if there is one.</param>
    public ulong Hash(IPayloadCodec codec, bool isOfBytes = false)
    {
        var hash = XxHash3.HashToUInt64(MemoryMarshal.AsBytes(Table.AsSpan()));
        hash = XxHash3.HashToUInt64(Key.Span, (long)hash);
        if (isOfBytes && Stored is var ((serializer, manifest), bytes))
        {
            hash = XxHash3.HashToUInt64(MemoryMarshal.AsBytes(manifest.AsSpan()), (long)hash ^ serializer);
            return XxHash3.HashToUInt64(bytes.Span, (long)hash);
        }

        return Value() switch
        {
            null => hash,
            CanonicalBytes serialized => XxHash3.HashToUInt64(serialized.Bytes.Span, (long)hash),
            var value => XxHash3.HashToUInt64(codec.Canonical(value).Span, (long)hash),
        };
    }
}

/// <summary>A mutable value that was serialized before the next command could change it.</summary>
internal readonly record struct CanonicalBytes(ReadOnlyMemory<byte> Bytes);
