using System.Text.Json;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.StateMachine;

/// <summary>The codec refuses to write this type.</summary>
public sealed record Unwritable(string Text);

/// <summary>Counts what was encoded and decoded.</summary>
internal sealed class InMemoryCodec : IPayloadCodec
{
    int _decoded;

    public int Decoded => _decoded;

    public void Admit(IEnumerable<Type> types)
    {
    }

    public Payload Encode(object value, int format = Formats.First) => value is Unwritable
        ? throw new NotSupportedException("Unwritable is not registered.")
        : new Payload(format, value.GetType().AssemblyQualifiedName!, JsonSerializer.SerializeToUtf8Bytes(value,
            value.GetType()));

    public object Decode(Payload payload)
    {
        Interlocked.Increment(ref _decoded);
        var type = Type.GetType(payload.Manifest) ?? throw new NotSupportedException(
            $"{payload.Manifest} is not registered.");
        return JsonSerializer.Deserialize(payload.Bytes.Span, type)!;
    }
}
