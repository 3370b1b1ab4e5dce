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

    public const string Refusal = "The remoting of this ActorSystem refuses to start: its security settings are not in "
        + "order. Nothing was started.";

    static readonly string[] CertificateKeys = [CertificateKey, PrivateKeyKey, PasswordKey, AuthorityKey];

    static readonly Lazy<Config> Defaults = new(() => ConfigurationFactory.ParseString("""
        certificate = "", private-key = "", private-key-password = "", authority = ""
        check-client-host = on, handshake-timeout = 10s, warn-before-expiry = 14d
        roles = enforce, subject-roles = [], deny-list = ""
        """));

    public TlsRoleMode Roles { get; init; }

    public ImmutableList<SubjectRole> SubjectRoles { get; init; } = [];

    /// <summary>The deny list's file; empty if there is none.</summary>
    public string DenyList { get; init; } = "";

    /// <summary>Whether TLS uses certificate files, and not a secret.</summary>
    public bool HasCertificates => Certificate.Length > 0;

    /// <summary>The keys and variables that are set and switch on TLS with certificates.</summary>
    public static IReadOnlyList<string> NamedCertificates(Config config) =>
    [
        .. CertificateKeys.Where(key => Variable(key) is not null).Select(VariableOf),
        .. CertificateKeys.Where(key => !string.IsNullOrEmpty(config.GetString(key, ""))),
    ];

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
            Roles = reader.Parsed(NameOf(RolesKey), ParseMode, TlsRoleMode.Enforce),
            SubjectRoles = [.. reader.ParsedList(NameOf(SubjectRolesKey), SubjectRole.Parse)],
            DenyList = Text(reader, DenyListKey),
        };
        if (read.SubjectRoles.GroupBy(one => one.Name)
            .FirstOrDefault(same => same.DistinctBy(one => $"{one.Role}").Count() > 1)?.First() is { } twice)
            reader.Add(NameOf(SubjectRolesKey), $"it names \"{twice.Subject}\" twice. Give each subject one role.");
        List<string> errors = [.. reader.Errors.Values.Order(StringComparer.Ordinal)];
        if (NamedCertificates(config).Count > 0) errors.AddRange(CertificateErrors(reader, read));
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

    static TlsRoleMode ParseMode(string text) => text.ToUpperInvariant() switch
    {
        "AUDIT" => TlsRoleMode.Audit,
        "ENFORCE" => TlsRoleMode.Enforce,
        _ => throw new FormatException("it must be enforce or audit. Release 0.6 had off, with which every certificate "
            + "could do everything. Use audit until all certificates have roles (docs/security.md)."),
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

    static IEnumerable<string> CertificateErrors(SettingsReader reader, TlsSettings read) =>
    [
        .. FileErrors(reader, CertificateKey, read.Certificate, "the file of this system's certificate (PEM)"),
        .. FileErrors(reader, PrivateKeyKey, read.PrivateKey, "the file of the certificate's private key (PEM)"),
        .. FileErrors(reader, AuthorityKey, read.Authority,
            "the PEM file of the certificate authority (CA) that issued all node and client certificates"),
    ];

    static IEnumerable<string> FileErrors(SettingsReader reader, string key, string path, string meaning)
    {
        if (reader.Errors.ContainsKey(NameOf(key))) yield break;
        if (path.Length == 0) yield return $"{key} is not set: it must be {meaning}.";
        else if (!File.Exists(path))
            yield return $"{key} = {SettingText.Of(path)}: there is no such file ({Path.GetFullPath(path)}). It must "
                + $"be {meaning}.";
    }
}
