using System.Buffers.Binary;
using System.Collections;
using System.Collections.Concurrent;
using System.Reflection.Metadata;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>A type's name and fields, which Hyperion, the old serializer, writes before its first object.</summary>
internal sealed class HyperionManifest
{
    static readonly string EntryName = TypeNames.Comparable(typeof(DictionaryEntry));
    static readonly string PairName = TypeNames.Comparable(typeof(KeyValuePair<,>));

    HyperionManifest(string typeName, TypeName parsed, string[] fields)
    {
        TypeName = typeName;
        Fields = fields;
        Comparable = TypeNames.Comparable(parsed);
        Definition = parsed.IsConstructedGenericType ? TypeNames.Comparable(parsed.GetGenericTypeDefinition()) : null;
        Rank = parsed.IsArray ? parsed.GetArrayRank() : HyperionContainers.AreElementsWritten(Definition) ? 1 : 0;
        IsEntry = Comparable == EntryName || Definition == PairName;
    }

    public string TypeName { get; }

    public string Comparable { get; }

    public string? Definition { get; }

    /// <summary>The field names, in the order of their values. Meaningless for a container.</summary>
    public string[] Fields { get; }

    /// <summary>The number of lengths before a container's elements; 0 for objects with fields.</summary>
    public int Rank { get; }

    public bool IsEntry { get; }

    public bool IsEnum => Fields is ["value__"];

    /// <summary>The cached readers, by expected type.</summary>
    public ConcurrentDictionary<Type, HyperionTarget> Targets { get; } = new();

    public static int LengthAt(ReadOnlySpan<byte> bytes)
    {
        var end = EndOfText(bytes, 0);
        if (end == bytes.Length) throw Truncated();
        var fields = bytes[end++];
        for (var i = 0; i < fields; i++) end = EndOfText(bytes, end);
        return end;
    }

    public static HyperionManifest Read(ReadOnlySpan<byte> bytes)
    {
        var at = EndOfText(bytes, 0);
        var typeName = Encoding.UTF8.GetString(bytes[sizeof(int)..at]);
        var fields = new string[bytes[at++]];
        for (var i = 0; i < fields.Length; i++)
        {
            var end = EndOfText(bytes, at);
            fields[i] = Encoding.UTF8.GetString(bytes[(at + sizeof(int))..end]);
            at = end;
        }

        if (TypeNames.Parse(typeName) is { } parsed) return new(typeName, parsed, fields);
        throw new SerializationException($"\"{typeName}\" is not the name of a type");
    }

    public static SerializationException Truncated() => new("the bytes end within an object");

    // A string is prefixed with its length.
    static int EndOfText(ReadOnlySpan<byte> bytes, int at)
    {
        if (bytes.Length - at < sizeof(int)) throw Truncated();
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[at..]);
        at += sizeof(int);
        return length >= 0 && length <= bytes.Length - at ? at + length : throw Truncated();
    }
}
