using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;

namespace AkkaRaft.Tests.Transport.Roles;

public sealed class SubjectNameTests
{
    [TheoryWith(Needs.Shell | Needs.OpenSsl)]
    [InlineData("/O=Example/CN=node1")]
    [InlineData("/C=DE/ST=Bavaria/L=Ulm/street=Main 1/postalCode=1/O=Example/CN=node1/emailAddress=a@example.org")]
    [InlineData("/DC=org/DC=example/O=Müller, \"Inc\"/OU=a\\+b/CN=node1+UID=7")]
    [InlineData("/serialNumber=1/title=Dr/GN=Ann/SN=Lee/organizationIdentifier=x/CN=a = b")]
    public async Task A_subject_matches_as_OpenSSL_and_dotnet_print_it(string subject)
    {
        await using var tls = new TlsSystems();
        await Bash.Succeeds(tls.Folder, $"""
            openssl req -new -x509 -key '{tls.Authority.Issue("a").Key}' -utf8 -subj '{subject}' -out a.crt
            for form in oneline RFC2253 compat utf8 RFC2253,oid,dump_all; do
              openssl x509 -in a.crt -noout -subject -nameopt $form
            done > forms
            """);
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(tls.Folder, "a.crt"));
        var lines = await File.ReadAllLinesAsync(Path.Combine(tls.Folder, "forms"));

        foreach (var form in lines.Select(line => line["subject=".Length..]).Concat([certificate.Subject, lines[0]]))
            SubjectRole.Parse($"node={form}").Names(certificate).ShouldBeTrue(form);
    }

    [Theory]
    [InlineData("a, OU=b, O=c", "OU=b, CN=a, O=c", false), InlineData("a, O=b", "CN=A, O=b", false)]
    [InlineData("a, O=b", "CN=a, OU=b", false), InlineData("a, O=b", "CN=a+O=b", false)]
    [InlineData("a, O=b", "CN=\"a, O=b\"", false), InlineData("a, O=b", @"CN=a\, O=b", false)]
    [InlineData("\"a, O=b\"", "CN=a, O=b", false), InlineData("\"a \"", "CN=a", false)]
    [InlineData(@"CORP\deploy", @"CN=CORP\deploy", true), InlineData(@"CORP\41", @"CN=CORP\41", true)]
    public void Only_the_same_parts_match(string name, string subject, bool matches)
    {
        using var key = System.Security.Cryptography.ECDsa.Create();
        using var certificate = new CertificateRequest($"CN={name}", key, new("SHA256"))
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow);

        SubjectRole.Parse($"node={subject}").Names(certificate).ShouldBe(matches);
    }

    [Fact]
    public async Task Two_spellings_of_a_subject_cannot_have_different_roles()
    {
        await using var tls = new TlsSystems();
        const string Roles = """subject-roles = ["node=CN=a, O=b", "operator=O=b, CN=a"]""";

        tls.Refusal(tls.Hocon(tls.Authority.Issue("node"), more: Roles)).Message.ShouldContain("twice");
    }
}
