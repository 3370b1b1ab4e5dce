using System.Buffers.Binary;
using Akka.Actor;
using Akka.Serialization;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Serialization;

namespace AkkaRaft.Benchmarks.Contenders.Raft;

internal interface IValueMessage;

internal sealed record PutValue(int Key, ReadOnlyMemory<byte> Value) : IValueMessage;

internal sealed record GetValue(int Key) : IValueMessage;

internal sealed record StoredBytes(ReadOnlyMemory<byte> Value) : IValueMessage;

internal sealed record AllValues(ReadOnlyMemory<byte> Values) : IValueMessage;

/// <summary>The bytes follow from the seed.</summary>
internal sealed record AddBulk(int Seed, int Bytes) : IValueMessage;

internal sealed class ValueMachine : RaftStateMachine
{
    readonly ReadOnlyMemory<byte>[] _values = new ReadOnlyMemory<byte>[LoadRequest.Keys];

    public ValueMachine()
    {
        // A statement: an expression's value would be kept in the session and sent back.
        Command<PutValue>(put => { _values[put.Key] = put.Value; });
        Query<GetValue, StoredBytes>(get => new StoredBytes(_values[get.Key]));
        Snapshot(() => new AllValues(KeptValues.ToBytes(_values)), (AllValues all) => Restore(all.Values.Span));
    }

    void Restore(ReadOnlySpan<byte> all)
    {
        for (var key = 0; key < _values.Length; key++) _values[key] = KeptValues.Next(ref all);
    }
}

/// <summary>As an application that cares for speed would write it.</summary>
internal sealed class ValueSerializer(ExtendedActorSystem system)
    : SerializerWithStringManifest(system), IZeroCopySerializer
{
    public const int Id = 7_900;

    public override int Identifier => Id;

    public override string Manifest(object o) => ManifestOf(o);

    public override byte[] ToBinary(object obj) => BytesOf(obj);

    public static string ManifestOf(object o) => o switch
    {
        PutValue => "put",
        GetValue => "get",
        StoredBytes => "value",
        AllValues => "all",
        AddBulk => "bulk",
        _ => throw new ArgumentException($"{o.GetType()} is not for this serializer."),
    };

    public static byte[] BytesOf(object obj) => obj switch
    {
        PutValue put => Keyed(put.Key, put.Value.Span),
        GetValue get => Keyed(get.Key, []),
        StoredBytes stored => stored.Value.ToArray(),
        AllValues all => all.Values.ToArray(),
        AddBulk bulk => Keyed(bulk.Seed, BitConverter.GetBytes(bulk.Bytes)),
        _ => throw new ArgumentException($"{obj.GetType()} is not for this serializer."),
    };

    public ReadOnlyMemory<byte> ToMemory(object value) =>
        value switch { StoredBytes stored => stored.Value, AllValues all => all.Values, _ => BytesOf(value) };

    public override object FromBinary(byte[] bytes, string manifest) => FromMemory(bytes, manifest);

    public object FromMemory(ReadOnlyMemory<byte> bytes, string manifest) => manifest switch
    {
        "put" => new PutValue(BinaryPrimitives.ReadInt32LittleEndian(bytes.Span), bytes[sizeof(int)..]),
        "get" => new GetValue(BinaryPrimitives.ReadInt32LittleEndian(bytes.Span)),
        "value" => new StoredBytes(bytes),
        "all" => new AllValues(bytes),
        "bulk" => new AddBulk(BinaryPrimitives.ReadInt32LittleEndian(bytes.Span),
            BitConverter.ToInt32(bytes.Span[sizeof(int)..])),
        _ => throw new ArgumentException($"\"{manifest}\" is no manifest of this serializer."),
    };

    static byte[] Keyed(int key, ReadOnlySpan<byte> value)
    {
        var bytes = new byte[4 + value.Length];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, key);
        value.CopyTo(bytes.AsSpan(4));
        return bytes;
    }
}
