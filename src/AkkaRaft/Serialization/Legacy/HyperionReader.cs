using System.Buffers.Binary;
using System.Reflection;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>Reads what Hyperion 0.12 wrote, by field names; can skip values of any type.</summary>
/// <remarks>Hyperion's own reader ignores field names, and caches the results of Type.GetType process-wide.</remarks>
internal ref struct HyperionReader(ReadOnlySpan<byte> bytes, HyperionTypes types)
{
    // Limits nested collections and tuples. PayloadDepth limits nested objects.
    const int MaxLevels = 1000;

    readonly ReadOnlySpan<byte> _bytes = bytes;
    List<HyperionManifest>? _seen;
    int _at;
    int _objects;
    int _levels;

    /// <summary>The field being read, for error messages. Null outside of any object.</summary>
    public FieldInfo? CurrentField { get; set; }

    public readonly bool IsAtEnd => _at == _bytes.Length;

    /// <summary>Reads the next value. <paramref name="former"/>, an enum it had, need not be registered.</summary>
    public object? Read(Type wanted, Type? former = null)
    {
        var tag = Byte();
        switch (tag)
        {
            case HyperionTag.Typed or HyperionTag.TypedAgain:
                var manifest = Manifest(tag);
                var target = types.TargetOf(manifest, wanted, former) ?? throw Unfit(manifest, wanted);
                Descend();
                var read = target.Read(ref this, manifest);
                _levels--;
                return read;
            case HyperionTag.Bytes:
                return Array(HyperionTag.Byte, wanted);
            case HyperionTag.PlainArray:
                return Array(Byte(), wanted);
            default:
                return Fit(Plain(tag), wanted);
        }
    }

    public object? Element(Type wanted, byte tag) =>
        tag == HyperionTag.None ? Read(wanted) : Fit(Plain(tag), wanted);

    /// <summary>Reads a key and its value, stored as a DictionaryEntry or a KeyValuePair.</summary>
    public (object? Key, object? Value) Entry(Type key, Type value)
    {
        var tag = Byte();
        var isTyped = tag is HyperionTag.Typed or HyperionTag.TypedAgain;
        if (isTyped && Manifest(tag) is { IsEntry: true, Fields.Length: 2 }) return (Read(key), Read(value));
        throw new SerializationException($"the data has elements without keys for {Where}");
    }

    public void Skip()
    {
        var tag = Byte();
        switch (tag)
        {
            case HyperionTag.Typed or HyperionTag.TypedAgain:
                var manifest = Manifest(tag);
                Descend();
                var count = manifest.Rank == 0 ? manifest.Fields.Length : Count(manifest.Rank, HyperionTag.None);
                for (var i = 0; i < count; i++) Skip();
                _levels--;
                break;
            case HyperionTag.Bytes:
                Take(Count(1, HyperionTag.Byte));
                break;
            case HyperionTag.PlainArray:
                var each = Byte();
                for (var i = Count(1, each); i > 0; i--) Plain(each);
                break;
            default:
                Plain(tag);
                break;
        }
    }

    /// <summary>Reads the number of elements, and checks that the remaining bytes can hold that many.</summary>
    public int Count(int rank, byte tag)
    {
        long count = 1;
        for (var i = 0; i < rank; i++)
        {
            var length = Int32();
            count *= length;
            if (length < 0 || count * HyperionTag.MinBytes(tag) > _bytes.Length - _at)
                throw HyperionManifest.Truncated();
        }

        return (int)count;
    }

    public int Length() => Count(1, HyperionTag.None);

    public ReadOnlySpan<byte> Take(int count)
    {
        if (count > _bytes.Length - _at) throw HyperionManifest.Truncated();
        _at += count;
        return _bytes.Slice(_at - count, count);
    }

    public object? Plain(byte tag) => tag switch
    {
        HyperionTag.Null => null,
        HyperionTag.Int64 => BinaryPrimitives.ReadInt64LittleEndian(Take(8)),
        HyperionTag.Int16 => BinaryPrimitives.ReadInt16LittleEndian(Take(2)),
        HyperionTag.Byte => Byte(),
        HyperionTag.DateTime => new DateTime(Ticks(), (DateTimeKind)Byte()),
        HyperionTag.Bool => Byte() != 0,
        HyperionTag.String => Text(),
        HyperionTag.Int32 => Int32(),
        HyperionTag.DateTimeOffset => new DateTimeOffset(Ticks(), new TimeSpan(Ticks())),
        HyperionTag.Guid => new Guid(Take(16)),
        HyperionTag.Single => BinaryPrimitives.ReadSingleLittleEndian(Take(4)),
        HyperionTag.Double => BinaryPrimitives.ReadDoubleLittleEndian(Take(8)),
        HyperionTag.Decimal => new decimal([Int32(), Int32(), Int32(), Int32()]),
        HyperionTag.Char => (char)BinaryPrimitives.ReadUInt16LittleEndian(Take(2)),
        HyperionTag.UInt16 => BinaryPrimitives.ReadUInt16LittleEndian(Take(2)),
        HyperionTag.UInt32 => BinaryPrimitives.ReadUInt32LittleEndian(Take(4)),
        HyperionTag.UInt64 => BinaryPrimitives.ReadUInt64LittleEndian(Take(8)),
        HyperionTag.SByte => (sbyte)Byte(),
        _ => throw HyperionTag.Unknown(tag),
    };

    public byte Byte() => _at < _bytes.Length ? _bytes[_at++] : throw HyperionManifest.Truncated();

    public void Enter()
    {
        if (++_objects > PayloadDepth.Max) throw PayloadDepth.Exceeded();
    }

    public void Leave() => _objects--;

    public readonly object? Fit(object? value, Type wanted)
    {
        if (HyperionEnum.TryConvert(value, wanted, out var fitting)) return fitting;
        throw value is null ? Unfit("null", wanted) : Unfit($"{value.GetType()} {value}", wanted);
    }

    object Array(byte tag, Type wanted)
    {
        var element = HyperionTag.TypeOf(tag);
        var type = HyperionTypes.PlainArrayFor(element, wanted) ?? throw Unfit($"{element}[]", wanted);
        return HyperionContainers.For(type).Read(ref this, Count(1, tag), tag);
    }

    HyperionManifest Manifest(byte tag)
    {
        _seen ??= [];
        if (tag == HyperionTag.TypedAgain)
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
        if (++_levels > MaxLevels) throw PayloadDepth.Exceeded();
    }

    // The byte is the length plus 1; 0 is null, and after 255 the length has four bytes.
    string? Text() => Byte() switch
    {
        0 => null,
        byte.MaxValue => Encoding.UTF8.GetString(Take(Count(1, HyperionTag.Byte))),
        var length => Encoding.UTF8.GetString(Take(length - 1)),
    };

    long Ticks() => BinaryPrimitives.ReadInt64LittleEndian(Take(8));

    int Int32() => BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int)));

    readonly string Where => CurrentField is null
        ? "the payload"
        : $"\"{CurrentField.DeclaringType}.{ContractMember.NameOf(CurrentField.Name)}\"";

    readonly SerializationException Unfit(HyperionManifest manifest, Type wanted) =>
        types.Registered.Find(manifest.TypeName) is null
            ? types.Registered.Unknown(manifest.TypeName, $" of {Where}")
            : Unfit(manifest.TypeName, wanted);

    readonly SerializationException Unfit(string stored, Type wanted) => new(
        $"the data has \"{stored}\" for {Where}, which is a \"{TypeNames.Readable(wanted)}\" now, and cannot "
        + "become one");
}
