using Hyperion;
using Hyperion.ValueSerializers;

namespace AkkaRaft.Serialization;

/// <summary>Wraps one of Hyperion's serializers to enforce <see cref="PayloadDepth"/>.</summary>
internal sealed class NestedObjectSerializer(ObjectSerializer fields) : ValueSerializer
{
    readonly InlineArrays.IElements? _inlineArray = InlineArrays.ElementsOf(fields.Type);

    public override int PreallocatedByteBufferSize => fields.PreallocatedByteBufferSize;

    public override Type GetElementType() => fields.GetElementType();

    public override void WriteManifest(Stream stream, SerializerSession session) =>
        fields.WriteManifest(stream, session);

    public override void WriteValue(Stream stream, object value, SerializerSession session)
    {
        if (_inlineArray?.HasOnlyFirst(value) == false) throw ExtendedJson.TooEarly(fields.Type);
        var nesting = (NestingStream)stream;
        if (++nesting.Depth > PayloadDepth.Max) throw PayloadDepth.Exceeded();
        fields.WriteValue(stream, value, session);
        nesting.Depth--;
    }

    public override object ReadValue(Stream stream, DeserializerSession session) => throw NeverRead();

    public static NotSupportedException NeverRead() =>
        new("What Hyperion wrote is read by the names of its fields, which Hyperion does not do.");
}

/// <summary>The output stream of one payload. It tracks the current nesting depth.</summary>
internal sealed class NestingStream : MemoryStream
{
    public int Depth { get; set; }
}
