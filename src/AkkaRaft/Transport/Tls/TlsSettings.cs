using Akka.Configuration;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;
using AkkaRaft.Tls;

namespace AkkaRaft.Transport;

/// <summary>The TLS settings of an ActorSystem; hocon/tls.conf describes the keys.</summary>
internal sealed record TlsSettings(
    string Certificate, string PrivateKey, string PrivateKeyPassword, string Authority, bool CheckClientHost,
    TimeSpan HandshakeTimeout, TimeSpan WarnBeforeExpiry)
{
    public const string Section = "akka.raft.tls";
    public const string CertificateKey = Section + ".certificate";
    public const string PrivateKeyKey = Section + ".private-key";
    public const string PasswordKey = Section + ".private-key-password";
    public const string AuthorityKey = Section + ".authority";
    public const string CheckClientHostKey = Section + ".check-client-host";
    public const string HandshakeTimeoutKey = Section + ".handshake-timeout";
    public const string WarnBeforeExpiryKey = Section + ".warn-before-expiry";
    public const string RolesKey = Section + ".roles";
    public const string SubjectRolesKey = Section + ".subject-roles";
    public const string DenyListKey = Section + ".deny-list";

    public static readonly IReadOnlyList<string> Keys =
        [CertificateKey, PrivateKeyKey, PasswordKey, AuthorityKey, CheckClientHostKey, HandshakeTimeoutKey,
            WarnBeforeExpiryKey, RolesKey, SubjectRolesKey, DenyListKey];

    public const string Refusal = "The remoting of this ActorSystem refuses to start: its TLS is not in order. "
        + "Nothing was started.";

    static readonly Lazy<Config> Defaults = new(() => ConfigurationFactory.ParseString("""
        certificate = "", private-key = "", private-key-password = "", authority = ""
        check-client-host = on, handshake-timeout = 10s, warn-before-expiry = 14d
        roles = off, subject-roles = [], deny-list = ""
        """));

    public TlsRoleMode Roles { get; init; }

    public ImmutableList<SubjectRole> SubjectRoles { get; init; } = [];

    /// <summary>The deny list's file; empty if there is none.</summary>
    public string DenyList { get; init; } = "";

    /// <exception cref="RaftSettingsException">Lists all errors.</exception>
    public static TlsSettings Create(Config config)
    {
        var reader = new SettingsReader(config.HasPath(Section) ? config.GetConfig(Section) : Config.Empty,
            Defaults.Value, key => $"{Section}.{key}");
        var read = new TlsSettings(
            Text(reader, CertificateKey),
            Text(reader, PrivateKeyKey),
            Text(reader, PasswordKey),
            Text(reader, AuthorityKey),
            reader.Switch(NameOf(CheckClientHostKey)),
            reader.Time(NameOf(HandshakeTimeoutKey), allowInfinite: true),
            reader.Time(NameOf(WarnBeforeExpiryKey), allowInfinite: true))
        {
            Roles = reader.Parsed(NameOf(RolesKey), ParseMode, TlsRoleMode.Off),
            SubjectRoles = [.. reader.ParsedList(NameOf(SubjectRolesKey), SubjectRole.Parse)],
            DenyList = Text(reader, DenyListKey),
        };
        if (read.SubjectRoles.GroupBy(one => one.Name)
            .FirstOrDefault(same => same.DistinctBy(one => $"{one.Role}").Count() > 1)?.First() is { } twice)
            reader.Add(NameOf(SubjectRolesKey), $"it names \"{twice.Subject}\" twice. Give each subject one role.");
        List<string> errors =
        [
            .. reader.Errors.Values.Order(StringComparer.Ordinal),
            .. FileErrors(reader, CertificateKey, read.Certificate, "the file of this system's certificate (PEM)"),
            .. FileErrors(reader, PrivateKeyKey, read.PrivateKey, "the file of the certificate's private key (PEM)"),
            .. FileErrors(reader, AuthorityKey, read.Authority,
                "the PEM file of the certificate authority (CA) that issued all node and client certificates"),
        ];
        if (read.DenyList.Length > 0)
            errors.AddRange(FileErrors(reader, DenyListKey, read.DenyList, "a file, which may be empty"));
        errors.AddRange(UnknownKeys(config));
        if (read.HandshakeTimeout <= TimeSpan.Zero)
            errors.Add($"{HandshakeTimeoutKey} = {SettingText.Of(read.HandshakeTimeout)}: it must be positive, such "
                + "as 10s.");
        return errors.Count == 0 ? read : throw new RaftSettingsException(Refusal, errors);
    }

    /// <summary>The environment variable that overrides a key, so that a shared file needs no password.</summary>
    public static string VariableOf(string key) => "AKKARAFT_TLS_" + NameOf(key).Replace('-', '_').ToUpperInvariant();

    /// <summary>The error if roles or a deny list are set without TLS, and so would protect nothing.</summary>
    public static IEnumerable<string> ErrorsWithoutTls(Config config) =>
        from key in new[] { RolesKey, DenyListKey }
        let value = (key == DenyListKey ? Variable(key) : null) ?? config.GetString(key, "") ?? ""
        where value.Length > 0 && !value.Equals("off", StringComparison.OrdinalIgnoreCase)
            && !OpenPortWarning.IsMutual(config)
        select $"{key} = {SettingText.Of(value)}: it has no effect, because TLS is off. Include hocon/tls.conf on all "
            + "nodes and clients alike (docs/security.md), or remove it.";

    static TlsRoleMode ParseMode(string text) => text.ToUpperInvariant() switch
    {
        "OFF" => TlsRoleMode.Off,
        "AUDIT" => TlsRoleMode.Audit,
        "ENFORCE" => TlsRoleMode.Enforce,
        _ => throw new FormatException("it must be off, audit or enforce."),
    };

    static string NameOf(string key) => key[(Section.Length + 1)..];

    static string Text(SettingsReader reader, string key) => Variable(key) ?? reader.Text(NameOf(key));

    static string? Variable(string key) =>
        Environment.GetEnvironmentVariable(VariableOf(key)) is { Length: > 0 } given ? given : null;

    // A mistyped key would silently leave the default.
    static IEnumerable<string> UnknownKeys(Config config) =>
        !config.HasPath(Section)
        ? []
        : config.GetConfig(Section).AsEnumerable().Select(pair => $"{Section}.{pair.Key}")
        .Where(key => !Keys.Contains(key))
            .Select(key => $"{key}: there is no such setting. hocon/tls.conf lists all of "
            + $"them.{NearestKey.Hint(key, Keys)}");

    static IEnumerable<string> FileErrors(SettingsReader reader, string key, string path, string meaning)
    {
        if (reader.Errors.ContainsKey(NameOf(key))) yield break;
        if (path.Length == 0) yield return $"{key} is not set: it must be {meaning}.";
        else if (!File.Exists(path))
            yield return $"{key} = {SettingText.Of(path)}: there is no such file ({Path.GetFullPath(path)}). It must "
                + $"be {meaning}.";
    }
}
