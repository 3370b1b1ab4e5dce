using System.Security.Cryptography;
using Akka.Event;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;
using AkkaRaft.Tls;

namespace AkkaRaft.Transport;

/// <summary>Reloads the certificate files when they change, so that a renewal needs no restart.</summary>
internal sealed class CertificateFiles(TlsSettings settings, string host, ILoggingAdapter log, TimeProvider time)
    : ICredentials
{
    /// <summary>Rejected files may become usable without a change, for example when their validity begins.</summary>
    static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    readonly Lock _lock = new();

    string _hash = HashOf(settings);
    volatile TlsCertificates _current = TlsCertificates.Load(settings);
    volatile TlsFinding? _rejection;
    long _triedAt;
    bool _hasNode;
    bool _hasPeers;

    public TlsSettings Settings => settings;

    public Keyring InUse => new([_current]);

    public IReadOnlyList<CertificateExpiry> Expiries => _current.Expiries;

    public Keyring Current
    {
        get
        {
            lock (_lock)
            {
                ReloadIfChanged();
                return InUse;
            }
        }
    }

    /// <summary>Loads the files. The certificate must name <paramref name="host"/>, the public host.</summary>
    /// <exception cref="RaftSettingsException">Peers would refuse the certificate.</exception>
    public static CertificateFiles Open(TlsSettings settings, string host, ILoggingAdapter log, TimeProvider time)
    {
        var files = new CertificateFiles(settings, host, log, time);
        var problems = files._current.Problems(settings, host, time.GetUtcNow()).ToList();
        if (problems.Count > 0) throw new RaftSettingsException(TlsSettings.Refusal, problems);
        files.WarnOfUsage();
        files.WarnOfRole();
        return files;
    }

    /// <summary>
    /// Returns why a node cannot use the certificate. If null, renewed certificates must also suit it. Only one with
    /// peers needs both usages, because replies use the connection that a client opened.
    /// </summary>
    public string? RequireForNode(bool hasPeers)
    {
        lock (_lock)
        {
            var problem = WhyNotForNode(_current, hasPeers && !_hasPeers);
            if (problem is null) (_hasNode, _hasPeers) = (true, _hasPeers || hasPeers);
            return problem;
        }
    }

    public IEnumerable<TlsFinding> Findings(DateTimeOffset now) => Expiries
        .Select(expiry => expiry.Finding(Settings, now)).Concat(_current.Skipped.Select(TlsFinding.Of))
        .Append(_rejection).OfType<TlsFinding>();

    string? WhyNotForNode(TlsCertificates certificates, bool hasPeers) =>
        certificates.Identity.IsRestricted
            ? $"{TlsSettings.CertificateKey} = {SettingText.Of(Settings.Certificate)}: the certificate "
                + $"{certificates.Identity} is not a node's. Issue one with akkaraft certs issue --role node."
        : hasPeers
            ? certificates.MissingUsage(Settings, time.GetUtcNow(), CertificateUsage.Client, CertificateUsage.Server)
        : null;

    void WarnOfRole()
    {
        if (Settings.Roles == TlsRoleMode.Audit && _current.Identity.WhyNoRole is { } why)
            log.Warning("With {0} = enforce, this system would not start: {1}", TlsSettings.RolesKey, why);
    }

    void WarnOfUsage()
    {
        if (_current.MissingUsage(Settings, time.GetUtcNow(), CertificateUsage.Client) is { } problem)
            log.Warning("This system cannot connect to any other. {0}", problem);
    }

    void ReloadIfChanged()
    {
        var hash = HashOf(Settings);
        if (hash == _hash && (_rejection is null || time.GetElapsedTime(_triedAt) < RetryInterval)) return;

        var problem = TryRenew();
        // A removed CA must lose its trust even while this system's own certificate is expired or half renewed.
        var trusting = problem is null ? null : _current.WithNewAuthorities(Settings);
        (_current, _hash, _triedAt) = (trusting ?? _current, hash, time.GetTimestamp());
        var summary = "The changed certificate is not used; the previous one stays in use"
            + $"{(trusting is null ? ", and so do the previous CAs" : "")}. The files are tried again every "
            + $"{SettingText.Of(RetryInterval)}; a restart would fail now.";
        _rejection = problem is null ? null : new TlsFinding(hash, $"{summary} {problem}") { Summary = summary };
    }

    // Returns why the files cannot be used, or null.
    string? TryRenew()
    {
        try
        {
            var renewed = _current.Reload(Settings);
            var problem = renewed.Problems(Settings, host, time.GetUtcNow()).FirstOrDefault()
                ?? (_hasNode ? WhyNotForNode(renewed, _hasPeers) : null);
            if (problem is not null)
            {
                renewed.Own.Dispose();
                return problem;
            }

            _current = renewed;
            log.Info("The certificates were read again: that of this system is now valid until {0:yyyy-MM-dd HH:mm}Z.",
                renewed.Own.NotAfter.ToUniversalTime());
            WarnOfUsage();
            WarnOfRole();
            return null;
        }
        catch (RaftSettingsException unusable)
        {
            return unusable.Errors[0];
        }
        catch (Exception unusable) when (unusable is CryptographicException or NotSupportedException)
        {
            return unusable.Message;
        }
    }

    static string HashOf(TlsSettings settings) =>
        string.Join('|', new[] { settings.Certificate, settings.PrivateKey, settings.Authority }.Select(HashOf));

    // Compares content, because the path may be a link whose target is replaced (Kubernetes), even by an older file.
    static string HashOf(string file)
    {
        try
        {
            return Convert.ToHexString(SHA256.HashData(PemFile.BytesOf(file)));
        }
        catch (Exception absent) when (absent is IOException or UnauthorizedAccessException)
        {
            return absent.GetType().Name;
        }
    }
}
