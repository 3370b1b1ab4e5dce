using System.Numerics;
using System.Runtime.InteropServices;
using Hyperion;
using Hyperion.ValueSerializers;

namespace AkkaRaft.Serialization;

/// <summary>
/// Reads and writes a <see cref="BigInteger"/> in the data of Hyperion, the old serializer. That data has the private
/// fields of .NET 10, whose digits have 32 bits. From .NET 11 on, the size of a digit depends on the processor.
/// </summary>
internal sealed class HyperionBigInteger : HyperionTarget
{
    public override object Read(ref HyperionReader reader, HyperionManifest manifest)
    {
        var digits = (uint[]?)reader.Read(typeof(uint[]));
        var sign = (int)reader.Read(typeof(int))!;
        // A small number has no digits: the sign is its value.
        if (digits is null) return new BigInteger(sign);
        return sign * new BigInteger(MemoryMarshal.AsBytes(digits.AsSpan()), isUnsigned: true);
    }

    /// <summary>Writes the name of <see cref="BigInteger"/>, and the fields that it had.</summary>
    public sealed class Writer : ValueSerializer
    {
        readonly ObjectSerializer _named = new(typeof(BigInteger));

        public override Type GetElementType() => typeof(BigInteger);

        public override void WriteManifest(Stream stream, SerializerSession session) =>
            _named.WriteManifest(stream, session);

        public override void WriteValue(Stream stream, object value, SerializerSession session)
        {
            var number = (BigInteger)value;
            var magnitude = BigInteger.Abs(number);
            var digits = magnitude <= int.MaxValue ? null : DigitsOf(magnitude);
            if (digits is null) stream.WriteByte(HyperionTag.Null);
            else WriteField(stream, digits, session);
            WriteField(stream, digits is null ? (int)number : number.Sign, session);
        }

        public override object ReadValue(Stream stream, DeserializerSession session) =>
            throw NestedObjectSerializer.NeverRead();

        static void WriteField(Stream stream, object value, SerializerSession session)
        {
            var writer = session.Serializer.GetSerializerByType(value.GetType());
            writer.WriteManifest(stream, session);
            writer.WriteValue(stream, value, session);
        }

        static uint[] DigitsOf(BigInteger magnitude)
        {
            var bytes = magnitude.ToByteArray(isUnsigned: true);
            var digits = new uint[(bytes.Length + sizeof(uint) - 1) / sizeof(uint)];
            bytes.CopyTo(MemoryMarshal.AsBytes(digits.AsSpan()));
            return digits;
        }
    }
}
