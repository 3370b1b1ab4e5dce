using Akka.Actor;

namespace AkkaRaft.Transport;

/// <summary>The setting <c>Secret</c>: a list, or the path of a file with a list. It never prints its value.</summary>
internal sealed class SecretSetting(string name, string value)
{
    public const string Variable = "AKKARAFT_SECRET";

    public string Value => value;

    /// <summary>The variable, or else the application's setting; null if there is neither.</summary>
    public static SecretSetting? Of(RaftSecretSetup? setup) =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } given ? new(Variable, given)
        : setup is null ? null
        : new("Secret", setup.Secret);

    /// <inheritdoc cref="Of(RaftSecretSetup)" />
    public static SecretSetting? Of(ActorSystem system) => Of(RaftSecretSetup.Of(system));

    public override string ToString() => name;
}
