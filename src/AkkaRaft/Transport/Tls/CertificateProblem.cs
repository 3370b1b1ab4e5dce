using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;

namespace AkkaRaft.Transport;

/// <summary>Explains why a certificate is rejected, in a sentence that both sides log.</summary>
internal static class CertificateProblem
{
    const int ShownNames = 8;
    const int ShownLength = 100;

    /// <summary>
    /// Why the certificate is rejected, or null. <paramref name="host"/> is null for an incoming connection.
    /// </summary>
    public static string? Of(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, string? host,
        DateTimeOffset now, string authority) => certificate switch
    {
        null => "it presented no certificate. With mutual TLS, each side needs one from the cluster's certificate "
            + "authority (CA).",
        _ when errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors) =>
            OfChain(certificate, chain, now, authority),
        _ when errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            || (host is not null && !Names(certificate, host)) => OfName(certificate, host ?? ""),
        _ when errors != SslPolicyErrors.None => $"the certificate {Title(certificate)} cannot be accepted ({errors}).",
        _ => null,
    };

    /// <summary>For a process with secrets, and a certificate that is from none of them.</summary>
    public static string OfOtherSecret(X509Certificate2 certificate, TlsCertificates own) =>
        "the two processes use different secrets: the peer's certificate is from "
        + $"{UnreadableFormat.Printable(TlsCertificates.IssuerOf(certificate), ShownLength)}, and this process's from "
        + $"{own.AuthorityName}. The first entry of the connecting process must be a secret that the other still "
        + "lists, or a token of such a secret.";

    public static string OfChain(X509Certificate2 certificate, X509Chain? chain, DateTimeOffset now, string authority)
    {
        if (now > certificate.NotAfter)
            return $"the certificate {Title(certificate)} has expired on {Time(certificate.NotAfter)}; it is "
                + $"{Time(now.UtcDateTime)} here.";
        if (now < certificate.NotBefore)
            return $"the certificate {Title(certificate)} is not valid before {Time(certificate.NotBefore)}; it is "
                + $"{Time(now.UtcDateTime)} here. Check both clocks.";

        var statuses = chain?.ChainStatus ?? [];
        if (chain is not null && OfMissingRoot(certificate, chain, authority) is { } noRoot) return noRoot;
        if (statuses.Length == 0
            || statuses.Any(s => s.Status is X509ChainStatusFlags.UntrustedRoot or X509ChainStatusFlags.PartialChain))
        {
            return $"the certificate {Title(certificate)} was issued by {SettingText.Of(certificate.Issuer)}, which is "
                + $"not a certificate authority (CA) in {SettingText.Of(authority)}, and its chain does not lead to "
                + "one.";
        }

        if (chain?.ChainElements.Select(link => link.Certificate)
            .FirstOrDefault(one => now > one.NotAfter || now < one.NotBefore) is { } issuer)
            return $"the certificate {Title(certificate)} depends on the certificate authority (CA) {Title(issuer)}, "
                + $"which is valid only from {Time(issuer.NotBefore)} to {Time(issuer.NotAfter)}; it is "
                + $"{Time(now.UtcDateTime)} here.";

        var why = string.Join(", ", statuses.Select(s => s.Status).Distinct());
        var isOfUsage = statuses.Any(s => s.Status == X509ChainStatusFlags.NotValidForUsage);
        return $"the certificate {Title(certificate)} cannot be accepted ({why})."
            + (isOfUsage ? $" {CertificateUsage.Advice}" : "");
    }

    /// <summary>Explains a chain that reaches a configured authority but no trusted root; else null.</summary>
    public static string? OfMissingRoot(X509Certificate2 certificate, X509Chain chain, string authority)
    {
        var links = chain.ChainElements.Select(element => element.Certificate).ToList();
        return chain.ChainStatus.Any(s => s.Status is X509ChainStatusFlags.UntrustedRoot
                or X509ChainStatusFlags.PartialChain)
            && links.Skip(1).LastOrDefault(chain.ChainPolicy.CustomTrustStore.Contains) is { } issuing
            && issuing.Subject != issuing.Issuer
            ? $"the chain of the certificate {Title(certificate)} leads to {Title(issuing)}, an intermediate "
                + "certificate authority (CA), but only a self-signed root is trusted. Add "
                + $"{SettingText.Of(issuing.Issuer)} and any CA above it to {SettingText.Of(authority)}. That admits "
                + "every certificate below the root, so prefer a root for this cluster alone."
            : null;
    }

    public static string OfName(X509Certificate2 certificate, string host)
    {
        var names = Hosts(certificate);
        var shown = names.Count == 0
            ? "no host"
            : string.Join(", ", names.Take(ShownNames)) + (names.Count > ShownNames ? ", ..." : "");
        return $"the certificate {Title(certificate)} names {shown}, and not {host}.";
    }

    /// <summary>Whether the certificate covers a host name, or an IP address with or without brackets.</summary>
    public static bool Names(X509Certificate2 certificate, string host)
    {
        var name = AsAddress(host)?.ToString() ?? host;
        return Uri.CheckHostName(name) != UriHostNameType.Unknown
            && certificate.MatchesHostname(name, allowWildcards: true, allowCommonName: false);
    }

    /// <summary>Parses an IP address, unmapping IPv4 from IPv6; null for a host name.</summary>
    public static IPAddress? AsAddress(string host)
    {
        if (!IPAddress.TryParse(host.Trim('[', ']'), out var address)) return null;
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }

    /// <summary>The host as a subjectAltName, in the syntax of OpenSSL's configuration.</summary>
    public static string AltNameOf(string host) => AsAddress(host) is { } address ? $"IP:{address}" : $"DNS:{host}";

    public static IReadOnlyList<string> Hosts(X509Certificate2 certificate) =>
        [.. DnsNames(certificate), .. Addresses(certificate).Select(address => address.ToString())];

    public static IEnumerable<string> DnsNames(X509Certificate2 certificate) =>
        AltNames(certificate).SelectMany(names => names.EnumerateDnsNames());

    static IEnumerable<IPAddress> Addresses(X509Certificate2 certificate) =>
        AltNames(certificate).SelectMany(names => names.EnumerateIPAddresses());

    static IEnumerable<X509SubjectAlternativeNameExtension> AltNames(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>();

    static string Title(X509Certificate2 certificate) => SettingText.Of(certificate.Subject);

    static string Time(DateTime time) =>
        time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm'Z'", CultureInfo.InvariantCulture);
}
