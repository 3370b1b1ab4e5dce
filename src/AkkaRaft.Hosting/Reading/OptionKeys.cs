using System.Text.Json;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Reading;

/// <summary>Which component an option configures.</summary>
internal enum OptionScope
{
    /// <summary>A node or client: the key is relative to its HOCON block.</summary>
    Group,

    /// <summary>The ActorSystem: the key is a full path.</summary>
    System,

    /// <summary>The host: HOCON has no such key.</summary>
    Host,
}

/// <summary>Maps an option, as appsettings.json and the options classes name it, to its HOCON key.</summary>
internal sealed record OptionKey(string OwnName, Type Type, string Key, OptionScope Scope = OptionScope.Group)
{
    /// <summary>The name of the section that contains the option, if any.</summary>
    public string? Parent { get; init; }

    /// <summary>The setting's entry in <c>SettingKeys</c>, if the option is a setting of a node.</summary>
    public SettingKey? Setting { get; init; }

    public string Name => Parent is null ? OwnName : $"{Parent}:{OwnName}";

    public bool IsList => Type != typeof(string) && Type.IsAssignableTo(typeof(System.Collections.IEnumerable));

    /// <summary>The value in an options or settings object; null if it is unset or has no property there.</summary>
    public object? ValueIn(object source) => source is RaftSettings node && Setting is not null
        ? node.ValueOf(Setting)
        : PropertyOf(Parent is null ? source : PropertyOf(source, Parent)!, OwnName);

    static object? PropertyOf(object source, string name) => source.GetType().GetProperty(name)?.GetValue(source);
}

/// <summary>All options of nodes and clients. Each setting in <see cref="SettingKeys"/> is a node's option.</summary>
internal static class OptionKeys
{
    public const string Tcp = "akka.remote.dot-netty.tcp";
    public const string Host = Tcp + ".public-hostname";
    public const string Port = Tcp + ".public-port";
    public const string BindHost = Tcp + ".hostname";
    public const string BindPort = Tcp + ".port";
    public const string DnsUseIpv6 = Tcp + ".dns-use-ipv6";
    public const string RequestTimeout = "request-timeout";
    public const string SystemName = "system-name";
    public const string Secret = "secret";

    static readonly IReadOnlyList<OptionKey> OfRemoting =
    [
        new(nameof(RaftRemotingOptions.Host), typeof(string), Host, OptionScope.System),
        new(nameof(RaftRemotingOptions.Port), typeof(int), Port, OptionScope.System),
        new(nameof(RaftRemotingOptions.BindHost), typeof(string), BindHost, OptionScope.System),
        new(nameof(RaftRemotingOptions.BindPort), typeof(int), BindPort, OptionScope.System),
        new(nameof(RaftRemotingOptions.DnsUseIpv6), typeof(bool), DnsUseIpv6, OptionScope.System),
        new(nameof(RaftRemotingOptions.Secret), typeof(string), Secret, OptionScope.Host),
        .. Section<RaftTlsOptions>(nameof(RaftRemotingOptions.Tls), TlsSettings.Section, OptionScope.System),
    ];

    public static readonly IReadOnlyList<OptionKey> OfNode =
    [
        .. SettingKeys.All.Select(setting => new OptionKey(setting.Name, setting.Type, setting) { Setting = setting }),
        .. Section<RaftBackupScheduleOptions>(nameof(RaftOptions.Backup), "backup", OptionScope.Host),
        new(nameof(RaftOptions.SystemName), typeof(string), SystemName, OptionScope.Host),
        new(nameof(RaftOptions.RequestTimeout), typeof(TimeSpan), RequestTimeout, OptionScope.Host),
        .. OfRemoting,
    ];

    public static readonly IReadOnlyList<OptionKey> OfClient =
    [
        .. PropertiesOf<RaftClientSettings>().Select(option =>
            option.Name == SettingKeys.GroupId.Name ? option with { Key = SettingKeys.GroupId } : option),
        .. OfRemoting,
    ];

    static IEnumerable<OptionKey> Section<T>(string name, string block, OptionScope scope) =>
        PropertiesOf<T>().Select(option => option with { Key = $"{block}.{option.Key}", Scope = scope, Parent = name });

    static IEnumerable<OptionKey> PropertiesOf<T>() =>
        typeof(T).GetProperties().Where(property => property.CanWrite).Select(property =>
            new OptionKey(property.Name, Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType,
                JsonNamingPolicy.KebabCaseLower.ConvertName(property.Name)));
}
