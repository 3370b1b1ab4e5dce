using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>When a system's own certificate expires, or a CA that the certificate depends on.</summary>
internal sealed record CertificateExpiry(string Subject, DateTimeOffset At, bool IsAuthority)
{
    /// <summary>The expiry of the certificate, and that of the first CA in its chain to expire.</summary>
    /// <param name="chain">The certificate, then its issuers up to the root.</param>
    /// <param name="authorities">They may have a CA twice: as it was, and extended with the same key.</param>
    public static IReadOnlyList<CertificateExpiry> Of(
        IReadOnlyList<X509Certificate2> chain, X509Certificate2Collection authorities) =>
    [
        new(chain[0].Subject, chain[0].NotAfter.ToUniversalTime(), IsAuthority: false),
        .. chain.Skip(1).Select(issuer => new CertificateExpiry(issuer.Subject, authorities.Append(issuer)
                .Where(one => one.Subject == issuer.Subject && DenyList.KeyOf(one) == DenyList.KeyOf(issuer))
                .Max(one => one.NotAfter.ToUniversalTime()), IsAuthority: true))
            .OrderBy(expiry => expiry.At).Take(1),
    ];

    /// <summary>Null while more than <c>warn-before-expiry</c> is left.</summary>
    public TlsFinding? Finding(TlsSettings settings, DateTimeOffset now)
    {
        if (At - now > settings.WarnBeforeExpiry) return null;
        var own = $"{TlsSettings.CertificateKey} = {SettingText.Of(settings.Certificate)}";
        var (what, remedy) = IsAuthority
            ? ($"The certificate authority (CA) {SettingText.Of(Subject)} of {own}", "Rotate the CA (docs/security.md)")
            : (own, "Replace it, key first");
        var when = now > At ? "has expired"
            : (At - now).TotalDays < 2 ? $"expires in {Phrase.Time(At - now)},"
            : string.Create(CultureInfo.InvariantCulture, $"expires in {(At - now).TotalDays:0.#} days,");
        return new($"{what} {At:O} {now > At}", $"{what} {when} at {At:u}. From then on, every peer refuses new "
            + $"connections of this system, and it cannot restart. {remedy}: the files are read without a restart.");
    }
}
