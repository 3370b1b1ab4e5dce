using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;
using AkkaRaft.Transport;

namespace AkkaRaft.Tool;

/// <summary>Explains a certificate: who holds it, what it may do, and why a cluster would refuse it.</summary>
/// <param name="Text">The facts, one on each line.</param>
/// <param name="Problems">Why nodes that enforce roles would refuse it.</param>
internal sealed record CertificateReport(string Text, IReadOnlyList<string> Problems)
{
    /// <param name="chain">The certificate, then any intermediates.</param>
    /// <param name="authority">The file of the CA; null if it is not known.</param>
    /// <param name="now">The time.</param>
    public static CertificateReport Of(X509Certificate2Collection chain, string? authority, DateTimeOffset now)
    {
        var (own, identity) = (chain[0], PeerIdentity.Of(chain[0], []));
        var isAuthority = PeerIdentity.IsAuthority(own);
        var hosts = CertificateProblem.Hosts(own);
        string?[] problems =
        [
            WhyUntrusted(chain, authority, now),
            isAuthority ? null : identity.WhyNoRole,
            identity.Role?.IsNode == true && hosts.Count == 0 ? "a node's certificate must name its host." : null,
            isAuthority || HasUsages(own, identity.Role?.IsNode == true) ? null : CertificateUsage.Advice,
        ];
        (string, string)[] lines =
        [
            ("subject", identity.Subject),
            ("role", isAuthority ? "none: it is a certificate authority (CA)" : RightsOf(identity.Role)),
            ("hosts", hosts.Count > 0 ? string.Join(", ", hosts) : "none"),
            ("valid", $"from {own.NotBefore.ToUniversalTime():u} to {own.NotAfter.ToUniversalTime():u}"),
            ("issuer", own.Issuer + (authority is null ? "; unchecked without --ca" : $"; checked with {authority}")),
            ("key", identity.Key),
        ];
        return new(string.Join(Environment.NewLine, lines.Select(line => $"{line.Item1,-8} {Printable(line.Item2)}")),
            [.. problems.OfType<string>().Select(Printable)]);
    }

    static string Printable(string text) => Serialization.UnreadableFormat.Printable(text, int.MaxValue);

    static string RightsOf(CertificateRole? role) => role is null ? "none" : $"{role}: " + role.Right switch
    {
        Right.Node => "everything, as a member of any group",
        Right.Operate => "all that a client may in every group; membership, transfers, backups, timers and the outbox",
        _ => $"status, queries{(role.Right == Right.Write ? ", commands" : "")} and change feeds of "
            + (role.Groups.Contains(CertificateRole.AllGroups) ? "every group" : string.Join(", ", role.Groups)),
    };

    static bool HasUsages(X509Certificate2 certificate, bool isNode) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().All(usages =>
            usages.EnhancedKeyUsages[CertificateUsage.Client.Value!] is not null
            && (!isNode || usages.EnhancedKeyUsages[CertificateUsage.Server.Value!] is not null));

    static string? WhyUntrusted(X509Certificate2Collection certificates, string? authority, DateTimeOffset now)
    {
        var own = certificates[0];
        if (authority is null)
            return now > own.NotAfter || now < own.NotBefore ? CertificateProblem.OfChain(own, null, now, "") : null;
        using var chain = new X509Chain
            { ChainPolicy = TlsCertificates.Policy(CertificateFolder.Read(authority), now) };
        chain.ChainPolicy.ExtraStore.AddRange(certificates);
        return chain.Build(own) ? null : CertificateProblem.OfChain(own, chain, now, authority);
    }
}
