using System.Runtime.Serialization;
using AkkaRaft.Serialization.Converters;
using AkkaRaft.Serialization.Json;
using Hyperion;
using Hyperion.ValueSerializers;

namespace AkkaRaft.Serialization;

/// <summary>Limits the depth of nested objects: Hyperion recurses, and a stack overflow ends the process.</summary>
/// <remarks>A number, not the free stack, is the limit: all nodes must read what one can write.</remarks>
internal sealed class NestedObjectSerializer(ObjectSerializer fields) : ValueSerializer
{
    /// <summary>Includes the outermost object.</summary>
    public const int MaxDepth = 100;

    readonly InlineArrays.IElements? _inlineArray = InlineArrays.ElementsOf(fields.Type);

    public override int PreallocatedByteBufferSize => fields.PreallocatedByteBufferSize;

    public override Type GetElementType() => fields.GetElementType();

    public override void WriteManifest(Stream stream, SerializerSession session) =>
        fields.WriteManifest(stream, session);

    public override void WriteValue(Stream stream, object value, SerializerSession session)
    {
        if (_inlineArray?.HasOnlyFirst(value) == false) throw ExtendedJson.TooEarly(fields.Type);
        Enter(stream);
        fields.WriteValue(stream, value, session);
        Leave(stream);
    }

    public override object ReadValue(Stream stream, DeserializerSession session) => throw NeverRead();

    public static NotSupportedException NeverRead() =>
        new("What Hyperion wrote is read by the names of its fields, which Hyperion does not do.");

    public static SerializationException TooDeep() =>
        new($"it is nested more than {MaxDepth} objects deep, or contains itself. Put the parts into a collection");

    static void Enter(Stream stream)
    {
        if (++((NestingStream)stream).Depth > MaxDepth) throw TooDeep();
    }

    static void Leave(Stream stream) => ((NestingStream)stream).Depth--;
}

/// <summary>The bytes of one object, with the present depth.</summary>
internal sealed class NestingStream : MemoryStream
{
    public int Depth { get; set; }
}
