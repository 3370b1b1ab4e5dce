using System.Collections;
using System.Runtime.Serialization;
using Akka.Serialization;

namespace AkkaRaft.Tests.StateMachine.Values;

public record Box<T>(T Value);

/// <summary>Its base is not abstract, so it is not registered with it.</summary>
public sealed record LabeledBox<T>(T Value, int Label) : Box<T>(Value);

public readonly record struct Twins<T>(T Left, T Right);

public abstract record Node<T>(T Value);

public sealed record Leaf<T>(T Value) : Node<T>(Value);

/// <summary>A value that is also a sequence.</summary>
public sealed record Branch<T>(T Value) : Node<T>(Value), IEnumerable<T>
{
    public IEnumerator<T> GetEnumerator()
    {
        yield return Value;
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

public sealed class BranchConverter : IPayloadConverter<Branch<int>, int>
{
    public int ToStored(Branch<int> value) => value.Value;

    public Branch<int> FromStored(int stored) => new(stored);
}

public sealed record Validated<T>(T Value, bool IsValid) : IDeserializationCallback
{
    public void OnDeserialization(object? sender)
    {
        if (!IsValid) throw new InvalidDataException("It is not valid.");
    }
}

/// <summary>Different keys that are equal once they are read.</summary>
public sealed record LossyKey([field: NonSerialized] int Number);

[Flags]
public enum Rights
{
    Read = 1,
    Write = 2,
}

public interface IHasOwnSerializer;

public sealed record Digit(byte Value) : IHasOwnSerializer;

/// <summary>It writes values that it cannot read.</summary>
public sealed class DigitSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <summary>With the binding for strings that Akka.Remote gives every node.</summary>
    public const string Bindings = """
        akka.actor {
          serializers.digit = "AkkaRaft.Tests.StateMachine.Values.DigitSerializer, AkkaRaft.Tests"
          serializers.primitive = "Akka.Remote.Serialization.PrimitiveSerializers, Akka.Remote"
          serialization-settings.primitive.use-legacy-behavior = on
          serialization-identifiers { "Akka.Remote.Serialization.PrimitiveSerializers, Akka.Remote" = 17 }
          serialization-bindings {
            "AkkaRaft.Tests.StateMachine.Values.IHasOwnSerializer, AkkaRaft.Tests" = digit
            "System.String" = primitive
          }
        }
        """;

    public override int Identifier => 9010;

    public override string Manifest(object o) => "digit";

    public override byte[] ToBinary(object obj) => [((Digit)obj).Value];

    public override object FromBinary(byte[] bytes, string manifest) =>
        bytes[0] < 10 ? new Digit(bytes[0]) : throw new InvalidDataException("It is no digit.");
}
