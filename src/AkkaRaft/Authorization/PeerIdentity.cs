using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Serialization;

namespace AkkaRaft.Authorization;

/// <summary>Assigns a role to a certificate that does not carry one.</summary>
internal sealed record SubjectRole(CertificateRole Role, string Subject, SubjectName Name)
{
    /// <exception cref="FormatException">The text is not <c>ROLE=SUBJECT</c>.</exception>
    public static SubjectRole Parse(string text)
    {
        try
        {
            if (text.Split('=', 2, StringSplitOptions.TrimEntries) is [var role, { Length: > 0 } subject])
                return new(CertificateRole.Parse(role), subject, SubjectName.Parse(subject));
        }
        catch (Exception malformed) when (malformed is CryptographicException or AsnContentException)
        {
            // Reported below.
        }

        throw new FormatException($"\"{text}\" is not ROLE=SUBJECT, such as \"node=CN=node1, O=Example\".");
    }

    public bool Names(X509Certificate2 certificate) => Name == SubjectName.Of(certificate.SubjectName);
}

/// <summary>Who holds a certificate, and what it may do.</summary>
/// <param name="Subject">The certificate's subject, safe to log.</param>
/// <param name="Key">Its public key, as the deny list names it.</param>
/// <param name="Role">Null if it has none, or no unambiguous one.</param>
/// <param name="WhyNoRole">A sentence, if <paramref name="Role"/> is null.</param>
internal sealed record PeerIdentity(string Subject, string Key, CertificateRole? Role, string? WhyNoRole)
{
    const int MaxShown = 200;

    static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>Whether the role limits it. One without a role is either refused or unrestricted.</summary>
    public bool IsRestricted => Role is { IsNode: false };

    /// <summary>The keys of the configured CAs in the chain with which a handshake has accepted the peer.</summary>
    public ImmutableHashSet<string> AuthorityKeys { get; init; } = [];

    /// <summary>The name of the secret or CA with which this side has answered that handshake.</summary>
    public string? AuthorityName { get; init; }

    /// <summary>Reads a certificate that need not be trustworthy.</summary>
    /// <param name="certificate">The certificate.</param>
    /// <param name="subjects">
    /// If there are any, URI names are ignored: a CA that serves others too may sign whatever name is requested.
    /// </param>
    public static PeerIdentity Of(X509Certificate2 certificate, IReadOnlyList<SubjectRole> subjects)
    {
        var (subject, key) = (UnreadableFormat.Printable(certificate.Subject, MaxShown), DenyList.KeyOf(certificate));
        try
        {
            var role = subjects.Count == 0 ? RoleIn(certificate)
                : subjects.FirstOrDefault(known => known.Names(certificate))?.Role
                    ?? throw new FormatException("Its subject is not in akka.raft.tls.subject-roles, and with that "
                        + "setting a role in the certificate is ignored.");
            return new(subject, key, role, null);
        }
        catch (Exception cause) when (cause is FormatException or AsnContentException or CryptographicException)
        {
            return new(subject, key, null, $"the certificate \"{subject}\" has no valid role. "
                + UnreadableFormat.Printable(cause.Message, 2 * MaxShown));
        }
    }

    public static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(basic => basic.CertificateAuthority);

    public override string ToString() => $"\"{Subject}\" ({(Role is null ? "no role" : $"role {Role}")})";

    // Two roles are refused: whoever approves a certificate might see the one, and this code use the other.
    static CertificateRole RoleIn(X509Certificate2 certificate) => RoleUris(certificate) switch
    {
        [var only] => CertificateRole.Parse(only[CertificateRole.UriPrefix.Length..]),
        [] => throw new FormatException("Issue one with akkaraft certs issue, or name its subject in "
            + "akka.raft.tls.subject-roles."),
        var many => throw new FormatException($"It has {many.Count} roles. Issue one with a single role."),
    };

    static List<string> RoleUris(X509Certificate2 certificate)
    {
        List<string> uris = [];
        foreach (var extension in certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>())
        {
            for (var names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence(); names.HasData;)
            {
                if (names.PeekTag() != UriTag) names.ReadEncodedValue();
                else uris.Add(names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag));
            }
        }

        return uris.FindAll(uri => uri.StartsWith(CertificateRole.UriPrefix, StringComparison.OrdinalIgnoreCase));
    }
}
