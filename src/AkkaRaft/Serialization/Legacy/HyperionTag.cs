using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>The byte that precedes each value in the data of Hyperion, the old serializer: its type.</summary>
internal static class HyperionTag
{
    public const byte Null = 0;
    public const byte Int64 = 2;
    public const byte Int16 = 3;
    public const byte Byte = 4;
    public const byte DateTime = 5;
    public const byte Bool = 6;
    public const byte String = 7;
    public const byte Int32 = 8;
    public const byte Bytes = 9;
    public const byte DateTimeOffset = 10;
    public const byte Guid = 11;
    public const byte Single = 12;
    public const byte Double = 13;
    public const byte Decimal = 14;
    public const byte Char = 15;
    public const byte UInt16 = 17;
    public const byte UInt32 = 18;
    public const byte UInt64 = 19;
    public const byte SByte = 20;

    /// <summary>The first object of a type, with a manifest.</summary>
    public const byte Typed = 251;

    /// <summary>An array with a single tag for all elements.</summary>
    public const byte PlainArray = 252;

    /// <summary>A later object of a type.</summary>
    public const byte TypedAgain = 254;

    /// <summary>Never written. It means that each element has its own tag.</summary>
    public const byte None = 255;

    public static SerializationException Unknown(byte tag) =>
        new($"the bytes are not what Hyperion writes: {tag} is not a known value type");

    public static Type TypeOf(byte tag) => tag switch
    {
        Int64 => typeof(long),
        Int16 => typeof(short),
        Byte => typeof(byte),
        DateTime => typeof(DateTime),
        Bool => typeof(bool),
        String => typeof(string),
        Int32 => typeof(int),
        DateTimeOffset => typeof(DateTimeOffset),
        Guid => typeof(Guid),
        Single => typeof(float),
        Double => typeof(double),
        Decimal => typeof(decimal),
        Char => typeof(char),
        UInt16 => typeof(ushort),
        UInt32 => typeof(uint),
        UInt64 => typeof(ulong),
        SByte => typeof(sbyte),
        _ => throw Unknown(tag),
    };

    public static bool IsNumber(byte tag) =>
        tag is Byte or SByte or Int16 or UInt16 or Int32 or UInt32 or Int64 or UInt64 or Single or Double;

    public static int MinBytes(byte tag) => tag switch
    {
        Int16 or Char or UInt16 => 2,
        Int32 or UInt32 or Single => 4,
        Int64 or UInt64 or Double => 8,
        DateTime => 9,
        DateTimeOffset or Guid or Decimal => 16,
        _ => 1,
    };
}
