using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Akka.Event;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>
/// The secrets and tokens of a process. It rereads a file when that changes, so that a rotation needs no restart. No
/// message repeats an entry, not even an invalid one.
/// </summary>
internal sealed partial class SecretList : ICredentials
{
    /// <summary>The entry that stands for connections without TLS.</summary>
    public const string None = "none";

    readonly Lock _lock = new();
    readonly SecretSetting _setting;
    readonly ILoggingAdapter _log;
    readonly bool _isFile;

    // A process keeps its key for as long as the secret stays in the list.
    Dictionary<string, TlsCertificates> _certificates = [];
    string[] _entries = [];
    volatile Keyring _inUse = Keyring.Plain;
    volatile string? _rejection;
    bool _hasNode;

    SecretList(SecretSetting setting, ILoggingAdapter log)
    {
        (_setting, _log) = (setting, log);
        _isFile = !IsNone(setting.Value) && File.Exists(setting.Value);
    }

    public Keyring InUse => _inUse;

    public Keyring Current
    {
        get
        {
            lock (_lock)
            {
                if (_isFile) _rejection = TryUse();
                return _inUse;
            }
        }
    }

    public IReadOnlyList<CertificateExpiry> Expiries => [];

    string Source => _isFile ? $"{_setting} = {SettingText.Of(_setting.Value)}" : $"{_setting}";

    /// <exception cref="RaftSettingsException">The list is invalid, or its file cannot be read.</exception>
    public static SecretList Open(SecretSetting setting, ILoggingAdapter log)
    {
        var list = new SecretList(setting, log);
        return list.TryUse() is { } problem ? throw new RaftSettingsException(TlsSettings.Refusal, [problem]) : list;
    }

    /// <summary>The first secret of the list, which issues tokens; null if it has only tokens and none.</summary>
    public ClusterSecret? FirstSecret() =>
        Array.Find(_entries, entry => entry.StartsWith(SecretText.SecretPrefix, StringComparison.Ordinal)) is { } first
            ? new ClusterSecret(first)
            : null;

    public string? RequireForNode(bool hasPeers)
    {
        lock (_lock)
        {
            var problem = WhyNotForNode(_inUse);
            _hasNode |= problem is null;
            return problem;
        }
    }

    public IEnumerable<TlsFinding> Findings(DateTimeOffset now)
    {
        if (_rejection is { } rejection)
        {
            const string Rejected = "The changed file of secrets is not used; the previous list stays in use, and a "
                + "restart would fail now.";
            yield return new TlsFinding(rejection, $"{Rejected} {rejection}") { Summary = Rejected };
        }

        if (_inUse is { AcceptsPlain: true, Entries.Count: > 0 })
            yield return TlsFinding.Of($"{_setting} has the entry {None}, so anyone who reaches this process's port "
                + "can read and change all data. When all processes have the secret, put it first, and then remove "
                + $"{None} (docs/security.md).");
    }

    // Returns why the list cannot be used, or null.
    string? TryUse()
    {
        try
        {
            var entries = EntriesIn(_isFile ? PemFile.Read(_setting.Value).Text : _setting.Value);
            return entries.Length == 0 ? $"{Source} has no entry. Create a secret with akkaraft secret new."
                : entries.SequenceEqual(_entries) ? null
                : TryUse(entries);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return $"{Source} cannot be read: {unreadable.Message} It must be a file that this user may read.";
        }
    }

    string? TryUse(string[] entries)
    {
        Dictionary<string, TlsCertificates> certificates = [];
        foreach (var (index, entry) in entries.Index().Where(numbered => !IsNone(numbered.Item)))
        {
            try
            {
                certificates[entry] = _certificates.GetValueOrDefault(entry) ?? ClusterSecret.CertificatesOf(entry);
            }
            catch (FormatException invalid)
            {
                var mayBePath = !_isFile && entries.Length == 1;
                return mayBePath
                    ? $"{Source} names no existing file (the working folder is {Environment.CurrentDirectory}), and "
                        + $"its value {invalid.Message}"
                    : $"{Source}: entry {index + 1} {invalid.Message}";
            }
            catch (CryptographicException unusable)
            {
                return $"{Source}: entry {index + 1} cannot be used on this machine: {unusable.Message}";
            }
        }

        var keyring = new Keyring([.. entries.Where(certificates.ContainsKey).Select(entry => certificates[entry])])
        {
            DialsPlain = IsNone(entries[0]),
            AcceptsPlain = entries.Any(IsNone),
        };
        if (_hasNode && WhyNotForNode(keyring) is { } problem) return problem;
        (_entries, _certificates, _inUse) = (entries, certificates, keyring);
        _log.Info("This process connects with the first of these, and accepts all: {0}.",
            string.Join(", ", entries.Select(entry => certificates.GetValueOrDefault(entry)?.AuthorityName ?? None)));
        return null;
    }

    string? WhyNotForNode(Keyring keyring) =>
        keyring.Entries.FirstOrDefault(entry => entry.Identity.IsRestricted) is { } token
            ? $"{Source} has the token of {token.Identity}, but a node needs the secret itself. Tokens are for clients "
                + "and operators."
            : null;

    static bool IsNone(string entry) => entry.Equals(None, StringComparison.OrdinalIgnoreCase);

    static string[] EntriesIn(string text) => [.. Separator().Split(text).Where(entry => entry.Length > 0)];

    // Also comments, and the brackets and quotes of a list in JSON or YAML.
    [GeneratedRegex("""#.*|[\s,;\[\]"']""")]
    private static partial Regex Separator();
}
