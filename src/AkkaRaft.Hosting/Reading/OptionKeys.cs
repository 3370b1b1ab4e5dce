using System.Reflection;
using System.Text.Json;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Reading;

/// <summary>Whose setting an option is.</summary>
internal enum OptionScope
{
    /// <summary>A node's or a client's: the key is below its block.</summary>
    Group,

    /// <summary>The ActorSystem's: the key is a full path.</summary>
    System,

    /// <summary>The host's: HOCON has no such key.</summary>
    Host,
}

/// <summary>An option, and the key in HOCON that has the same meaning.</summary>
internal sealed record OptionKey(PropertyInfo Property, string Key, OptionScope Scope = OptionScope.Group)
{
    /// <summary>Set for an option within another one.</summary>
    public PropertyInfo? Parent { get; init; }

    public string Name => Parent is null ? Property.Name : $"{Parent.Name}:{Property.Name}";

    public Type Type => Nullable.GetUnderlyingType(Property.PropertyType) ?? Property.PropertyType;

    public object? ValueIn(object options) => Property.GetValue(Parent is null ? options : Parent.GetValue(options));
}

/// <summary>The options of nodes and of clients. They are called as in <see cref="RaftSettings"/> and
/// <see cref="RaftClientSettings"/>.</summary>
internal static class OptionKeys
{
    public const string Tcp = "akka.remote.dot-netty.tcp";
    public const string Host = Tcp + ".public-hostname";
    public const string Port = Tcp + ".public-port";
    public const string BindHost = Tcp + ".hostname";
    public const string BindPort = Tcp + ".port";
    public const string SystemName = "system-name";

    public static readonly IReadOnlyList<OptionKey> OfNode = Of<RaftOptions>(option => option.Name switch
    {
        nameof(RaftOptions.Backup) => Within(option, "backup", OptionScope.Host),
        nameof(RaftOptions.SystemName) => [new(option, SystemName, OptionScope.Host)],
        _ => [new(option, (string)typeof(SettingKeys).GetField(option.Name)!.GetValue(null)!)],
    });

    public static readonly IReadOnlyList<OptionKey> OfClient = Of<RaftClientOptions>(option =>
        [new(option, option.Name == nameof(RaftClientOptions.GroupId) ? SettingKeys.GroupId : KeyOf(option))]);

    static IReadOnlyList<OptionKey> Of<T>(Func<PropertyInfo, IEnumerable<OptionKey>> own) =>
        [.. typeof(T).GetProperties().SelectMany(option => option.Name switch
        {
            nameof(RaftRemotingOptions.Host) => [new(option, Host, OptionScope.System)],
            nameof(RaftRemotingOptions.Port) => [new(option, Port, OptionScope.System)],
            nameof(RaftRemotingOptions.BindHost) => [new(option, BindHost, OptionScope.System)],
            nameof(RaftRemotingOptions.BindPort) => [new(option, BindPort, OptionScope.System)],
            nameof(RaftRemotingOptions.Tls) => Within(option, TlsSettings.Section, OptionScope.System),
            _ => own(option),
        })];

    static IEnumerable<OptionKey> Within(PropertyInfo parent, string block, OptionScope scope) =>
        parent.PropertyType.GetProperties()
            .Select(option => new OptionKey(option, $"{block}.{KeyOf(option)}", scope) { Parent = parent });

    static string KeyOf(PropertyInfo option) => JsonNamingPolicy.KebabCaseLower.ConvertName(option.Name);
}
