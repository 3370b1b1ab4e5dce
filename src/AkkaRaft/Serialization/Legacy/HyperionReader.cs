using System.Buffers.Binary;
using System.Reflection;
using System.Runtime.Serialization;
using AkkaRaft.Serialization.Contracts;

namespace AkkaRaft.Serialization.Legacy;

// Hyperion itself cannot do this: it skips field names, and caches the results of Type.GetType for the process.

/// <summary>Reads what Hyperion 0.12 wrote, by field names; can skip values of any type.</summary>
internal ref struct HyperionReader(ReadOnlySpan<byte> bytes, HyperionTypes types)
{
    // Limits collections and tuples between objects; NestedObjectSerializer limits the objects.
    const int MaxLevels = 1000;

    readonly ReadOnlySpan<byte> _bytes = bytes;
    List<HyperionManifest>? _seen;
    int _at;
    int _objects;
    int _levels;

    /// <summary>The present field, for errors; null outside of all objects.</summary>
    public FieldInfo? Place { get; set; }

    public readonly bool IsAtEnd => _at == _bytes.Length;

    /// <summary>The former enum may be in the data without being registered.</summary>
    public object? Read(Type wanted, Type? former = null)
    {
        var mark = Byte();
        switch (mark)
        {
            case HyperionMark.Typed or HyperionMark.TypedAgain:
                var manifest = Manifest(mark);
                var target = types.TargetOf(manifest, wanted, former) ?? throw Unfit(manifest, wanted);
                Descend();
                var read = target.Read(ref this, manifest);
                _levels--;
                return read;
            case HyperionMark.Bytes:
                return Array(HyperionMark.Byte, wanted);
            case HyperionMark.PlainArray:
                return Array(Byte(), wanted);
            default:
                return Fit(Plain(mark), wanted);
        }
    }

    public object? Element(Type wanted, byte mark) =>
        mark == HyperionMark.None ? Read(wanted) : Fit(Plain(mark), wanted);

    /// <summary>Reads a key and its value; Dictionary stores them as another type than the rest.</summary>
    public (object? Key, object? Value) Entry(Type key, Type value)
    {
        var mark = Byte();
        var isTyped = mark is HyperionMark.Typed or HyperionMark.TypedAgain;
        if (isTyped && Manifest(mark) is { IsEntry: true, Fields.Length: 2 }) return (Read(key), Read(value));
        throw new SerializationException($"the data has elements without keys for {Where}");
    }

    public void Skip()
    {
        var mark = Byte();
        switch (mark)
        {
            case HyperionMark.Typed or HyperionMark.TypedAgain:
                var manifest = Manifest(mark);
                Descend();
                var count = manifest.Rank == 0 ? manifest.Fields.Length : Count(manifest.Rank, HyperionMark.None);
                for (var i = 0; i < count; i++) Skip();
                _levels--;
                break;
            case HyperionMark.Bytes:
                Take(Count(1, HyperionMark.Byte));
                break;
            case HyperionMark.PlainArray:
                var each = Byte();
                for (var i = Count(1, each); i > 0; i--) Plain(each);
                break;
            default:
                Plain(mark);
                break;
        }
    }

    /// <summary>Reads the number of elements; there cannot be more than bytes.</summary>
    public int Count(int rank, byte mark)
    {
        long count = 1;
        for (var i = 0; i < rank; i++)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int)));
            count *= length;
            if (length < 0 || count * HyperionMark.LeastBytes(mark) > _bytes.Length - _at) throw HyperionManifest.Cut();
        }

        return (int)count;
    }

    public int Length() => Count(1, HyperionMark.None);

    public ReadOnlySpan<byte> Take(int count)
    {
        if (count > _bytes.Length - _at) throw HyperionManifest.Cut();
        _at += count;
        return _bytes.Slice(_at - count, count);
    }

    public object? Plain(byte mark) => mark switch
    {
        HyperionMark.Null => null,
        HyperionMark.Int64 => BinaryPrimitives.ReadInt64LittleEndian(Take(8)),
        HyperionMark.Int16 => BinaryPrimitives.ReadInt16LittleEndian(Take(2)),
        HyperionMark.Byte => Byte(),
        HyperionMark.DateTime => new DateTime(Ticks(), (DateTimeKind)Byte()),
        HyperionMark.Bool => Byte() != 0,
        HyperionMark.String => Text(),
        HyperionMark.Int32 => BinaryPrimitives.ReadInt32LittleEndian(Take(4)),
        HyperionMark.DateTimeOffset => new DateTimeOffset(Ticks(), new TimeSpan(Ticks())),
        HyperionMark.Guid => new Guid(Take(16)),
        HyperionMark.Single => BinaryPrimitives.ReadSingleLittleEndian(Take(4)),
        HyperionMark.Double => BinaryPrimitives.ReadDoubleLittleEndian(Take(8)),
        HyperionMark.Decimal => Decimal(),
        HyperionMark.Char => (char)BinaryPrimitives.ReadUInt16LittleEndian(Take(2)),
        HyperionMark.UInt16 => BinaryPrimitives.ReadUInt16LittleEndian(Take(2)),
        HyperionMark.UInt32 => BinaryPrimitives.ReadUInt32LittleEndian(Take(4)),
        HyperionMark.UInt64 => BinaryPrimitives.ReadUInt64LittleEndian(Take(8)),
        HyperionMark.SByte => (sbyte)Byte(),
        _ => throw HyperionMark.Unknown(mark),
    };

    public byte Byte() => _at < _bytes.Length ? _bytes[_at++] : throw HyperionManifest.Cut();

    public void Enter()
    {
        if (++_objects > NestedObjectSerializer.MaxDepth) throw NestedObjectSerializer.TooDeep();
    }

    public void Leave() => _objects--;

    public readonly object? Fit(object? value, Type wanted)
    {
        if (HyperionEnum.TryConvert(value, wanted, out var fitting)) return fitting;
        throw value is null ? Unfit("null", wanted) : Unfit($"{value.GetType()} {value}", wanted);
    }

    object Array(byte mark, Type wanted)
    {
        var element = HyperionMark.TypeOf(mark);
        var type = HyperionTypes.PlainArrayFor(element, wanted) ?? throw Unfit($"{element}[]", wanted);
        return HyperionContainers.For(type).Read(ref this, Count(1, mark), mark);
    }

    HyperionManifest Manifest(byte mark)
    {
        _seen ??= [];
        if (mark == HyperionMark.TypedAgain)
        {
            var index = BinaryPrimitives.ReadUInt16LittleEndian(Take(sizeof(ushort)));
            if (index < _seen.Count) return _seen[index];
            throw new SerializationException($"the bytes are not what Hyperion writes: no type has the number {index}");
        }

        var length = HyperionManifest.LengthAt(_bytes[_at..]);
        var manifest = types.Manifest(Take(length));
        _seen.Add(manifest);
        return manifest;
    }

    void Descend()
    {
        if (++_levels > MaxLevels) throw NestedObjectSerializer.TooDeep();
    }

    // The byte is the length plus 1; 0 is null, and after 255 the length has four bytes.
    string? Text() => Byte() switch
    {
        0 => null,
        byte.MaxValue => Encoding.UTF8.GetString(Take(Count(1, HyperionMark.Byte))),
        var length => Encoding.UTF8.GetString(Take(length - 1)),
    };

    long Ticks() => BinaryPrimitives.ReadInt64LittleEndian(Take(8));

    decimal Decimal()
    {
        var bits = Take(4 * sizeof(int));
        return new decimal(
        [
            BinaryPrimitives.ReadInt32LittleEndian(bits), BinaryPrimitives.ReadInt32LittleEndian(bits[4..]),
            BinaryPrimitives.ReadInt32LittleEndian(bits[8..]), BinaryPrimitives.ReadInt32LittleEndian(bits[12..]),
        ]);
    }

    readonly string Where =>
        Place is null ? "the payload" : $"\"{Place.DeclaringType}.{ContractMember.NameOf(Place.Name)}\"";

    readonly SerializationException Unfit(HyperionManifest manifest, Type wanted) =>
        types.Registered.Find(manifest.TypeName) is null
            ? types.Registered.Unknown(manifest.TypeName, $" of {Where}")
            : Unfit(manifest.TypeName, wanted);

    readonly SerializationException Unfit(string stored, Type wanted) => new(
        $"the data has \"{stored}\" for {Where}, which is a \"{TypeNames.Readable(wanted)}\" now, and cannot "
        + "become one");
}
