using Akka.Configuration;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft.Hosting.Reading;

/// <summary>Translates one node's or client's options for address and TLS into Akka.Remote settings.</summary>
/// <param name="options">The options.</param>
/// <param name="hocon">The application's HOCON so far.</param>
/// <param name="node">The node's settings; null for a client.</param>
internal sealed class RemotingOptions(OptionSource options, Config hocon, RaftSettings? node)
{
    readonly Config _given = options.ValuesOf(OptionScope.System);

    bool HasTls => _given.HasPath(TlsSettings.Section);

    /// <summary>The settings that the options give. They override the application's HOCON.</summary>
    public Config Given => _given;

    /// <summary>Fallbacks that bind the process to its public address.</summary>
    public Config Defaults
    {
        get
        {
            var defaults = new HoconBlock();
            Add(OptionKeys.BindHost, OptionKeys.Host, PublicHost);
            Add(OptionKeys.BindPort, OptionKeys.Port, PublicPort);
            return defaults.ToConfig();

            void Add(string bindKey, string publicKey, string? value)
            {
                if (value is not null) defaults.Set(_given.HasPath(bindKey) ? publicKey : bindKey, value);
            }
        }
    }

    public string? PublicHost => _given.GetString(OptionKeys.Host, null) ?? OwnAddress?[..OwnAddress.LastIndexOf(':')];

    // A node that is not an initial member uses their port.
    public string? PublicPort => _given.GetString(OptionKeys.Port, null)
        ?? (OwnAddress
            ?? (node is { AutoJoin: true, Members: [var first, ..] } ? first.Address : null))?.Split(':')[^1];

    string? OwnAddress =>
        node is not null && LocalMember.AddressOf(node) is var own && RaftMember.IsAddress(own) ? own : null;

    public IEnumerable<string> Errors()
    {
        foreach (var option in options.Given.Where(option => option.Scope == OptionScope.System))
        {
            var value = _given.GetString(option.Key, "");
            var shown = $"{options.PathOf(option)}{(option.Key == TlsSettings.PasswordKey ? "" : $" = {value}")}";
            if (option.Type == typeof(int) && !(ushort.TryParse(value, CultureInfo.InvariantCulture, out var port)
                && (port > 0 || node is null)))
                yield return $"{shown}: it must be a port, from {(node is null ? 0 : 1)} to 65535.";
            else if (option.Key is OptionKeys.Host or OptionKeys.BindHost && Uri.CheckHostName(value) == default)
                yield return $"{shown}: it must be a host name or an IP address, without a port.";
            else if (option.Key == OptionKeys.DnsUseIpv6 && SwitchOf(value) is null)
                yield return $"{shown}: it must be true or false.";
            else if (option.Key == OptionKeys.BindHost && Uri.CheckHostName(value) == UriHostNameType.IPv4
                && SwitchOf(_given.GetString(OptionKeys.DnsUseIpv6, "")) == true)
                yield return $"{shown}: it is an IPv4 address, but with {options.PathOf(OptionKeys.DnsUseIpv6)} the "
                    + "peers connect over IPv6. To listen at all addresses, set it to \"::\".";
            else if (hocon.HasPath(option.Key) && hocon.GetString(option.Key, "") is { Length: > 0 } other
                && (option.Type == typeof(bool) ? SwitchOf(other) != SwitchOf(value) : other != value))
                yield return $"{shown}: {option.Key} says something else, by HOCON or by the options of another group. "
                    + "Remove one of them.";
        }

        if (node is { AutoJoin: true, Members.Count: > 0 } && PublicHost is null
            && !hocon.HasPath(OptionKeys.Host) && !hocon.HasPath(OptionKeys.BindHost))
            yield return $"{options.PathOf(OptionKeys.Host)} is required: node \"{node.NodeId}\" is not an initial "
                + "member, and its address does not follow from theirs. It would if each had its id as the first "
                + "label of its host, as in \"orders-0=orders-0.orders:4051\". If it should be an initial member, "
                + $"correct {options.PathOf(SettingKeys.NodeId)}, which defaults to the host name.";
        foreach (var error in TlsErrors()) yield return error;
    }

    static bool? SwitchOf(string text) =>
        text is "on" or "true" or "yes" ? true : text is "off" or "false" or "no" ? false : null;

    IEnumerable<string> TlsErrors()
    {
        try
        {
            if (HasTls) TlsSettings.Create(_given.WithFallback(hocon));
            return [];
        }
        catch (RaftSettingsException refused)
        {
            return refused.Errors.Select(error =>
                TlsSettings.Keys.Where(key => error.StartsWith($"{key} ", StringComparison.Ordinal))
                .Select(key => options.PathOf(key) + error[key.Length..]).FirstOrDefault(error));
        }
    }
}
