using System.Text;
using Akka.Serialization;

namespace AkkaRaft.Persistence.Tests.Support;

/// <summary>JSON writes it as an empty object.</summary>
public sealed class Secret(string? word)
{
    public override string ToString() => word ?? "lost";
}

/// <summary>It is bound to no type, and cannot read the word <see cref="Retired"/>.</summary>
public sealed class SecretSerializer(ExtendedActorSystem system) : Serializer(system)
{
    public const string Retired = "retired";

    public static string Known =>
        $"akka.actor.serializers.secret = \"{typeof(SecretSerializer).AssemblyQualifiedName}\"";

    public override int Identifier => 4343;

    public override bool IncludeManifest => false;

    public static string NamedIn(string plugins) => $"""
        {Known}
        akka.persistence.journal.{plugins}.serializer = secret
        akka.persistence.snapshot-store.{plugins}.serializer = secret

        """;

    public static string Bound =>
        $"{Known}\nakka.actor.serialization-bindings {{ \"{typeof(Secret).AssemblyQualifiedName}\" = secret }}";

    public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes(((Secret)obj).ToString());

    public override object FromBinary(byte[] bytes, Type type) => Encoding.UTF8.GetString(bytes) switch
    {
        Retired => throw new FormatException("No such word."),
        var word => new Secret(word),
    };
}
