using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Event;
using AkkaRaft.Authorization;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Secrets;

public sealed class SecretListTests : IDisposable
{
    static readonly string A = ClusterSecret.New();
    static readonly string B = ClusterSecret.New();

    readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    /// <summary>
    /// Nodes of all releases must derive the same root. The expected key is from OpenSSL's HKDF and curve arithmetic.
    /// </summary>
    [Fact]
    public void The_root_of_a_secret_never_changes()
    {
        var entry = Open(SecretText.Write(SecretText.SecretPrefix, new byte[32])).InUse.Entries.ShouldHaveSingleItem();

        entry.AuthorityName.ShouldBe("secret-7502c5a1");
        entry.AuthorityKeys.ShouldBe(
            ["key-sha256:7502c5a1f95109775769aaa87656e9688ce5d0a672645edf15c1c8aa649e1aae"]);
        entry.Identity.Role.ShouldBe(CertificateRole.Node);
    }

    [Theory]
    [InlineData("{0},{1},none"), InlineData(" {0}, {1}  NONE "), InlineData("[\"{0}\", '{1}', \"none\"]")]
    [InlineData("{0}\r\n{1}\r\nnone\r\n"), InlineData("# new\n{0}  # since May\n\n{1}\nnone")]
    public void A_list_may_be_written_in_the_usual_ways(string form)
    {
        var text = string.Format(CultureInfo.InvariantCulture, form, A, B);
        Check(Open(text));
        foreach (var encoding in (Encoding[])[new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode])
        {
            File.WriteAllText(_file, text, encoding);
            Check(Open(_file));
        }

        static void Check(SecretList list)
        {
            list.InUse.Entries.Select(entry => entry.AuthorityName).ShouldBe([NameOf(A), NameOf(B)]);
            (list.InUse.DialsPlain, list.InUse.AcceptsPlain).ShouldBe((false, true));
        }
    }

    [Fact]
    public void A_password_a_bad_copy_and_a_missing_file_are_refused_and_not_repeated()
    {
        var mistyped = A[..^9] + (A[^9] == 'x' ? 'y' : 'x') + A[^8..];
        (string Value, string Why)[] wrong =
        [
            ("correct-horse-battery", "a password of your own is not accepted"),
            ("/no/such/raft-file", "Secret names no existing file"),
            (A[..^1], "its value is damaged or incomplete"),
            ($"none,{mistyped}", "entry 2 is damaged or incomplete"),
            (A + B, "its value is damaged or incomplete"),
            (A[SecretText.SecretPrefix.Length..], "is not a secret, a token or none"),
            (SecretText.TokenPrefix, "its value is damaged or incomplete"),
        ];

        foreach (var (value, why) in wrong)
        {
            var refusal = $"{Should.Throw<RaftSettingsException>(() => Open(value))}";
            refusal.ShouldContain(why);
            refusal.ShouldNotContain(value[^14..]);
        }
    }

    [Theory, InlineData(""), InlineData("# nothing\n")]
    public void An_empty_file_is_not_taken_for_none(string text)
    {
        File.WriteAllText(_file, text);

        Should.Throw<RaftSettingsException>(() => Open(_file)).Message.ShouldContain("has no entry");
    }

    [Fact]
    public void A_file_that_becomes_unusable_leaves_the_list_in_use_and_is_reported()
    {
        File.WriteAllText(_file, A);
        var list = Open(_file);
        var before = list.InUse;
        list.RequireForNode(hasPeers: true).ShouldBeNull();

        foreach (var text in (string[])["", B[..30], SecretCluster.Token(B, "operator")])
        {
            File.WriteAllText(_file, text);
            list.Current.ShouldBeSameAs(before);
            list.Findings(default).ShouldHaveSingleItem().Text.ShouldContain("a restart would fail now");
        }

        File.WriteAllText(_file, $"{B} {A}");
        list.Current.Entries[1].ShouldBeSameAs(before.Entries[0]);
        list.Findings(default).ShouldBeEmpty();
    }

    [Fact]
    public void A_token_has_its_role_and_cannot_issue_another()
    {
        var token = SecretCluster.Token(A, "client:orders:read-only");
        var list = Open(token);

        $"{list.InUse.Entries[0].Identity}".ShouldBe("\"CN=shop\" (role client:orders:read-only)");
        list.FirstSecret().ShouldBeNull();
        list.RequireForNode(hasPeers: false).ShouldNotBeNull().ShouldContain("a node needs the secret itself");
        X509CertificateLoader
            .LoadPkcs12Collection(SecretText.Read(SecretText.TokenPrefix, token), password: null)
            .Where(certificate => certificate.HasPrivateKey).Select(PeerIdentity.IsAuthority).ShouldBe([false]);
    }

    static string NameOf(string secret) => ClusterSecret.CertificatesOf(secret).AuthorityName;

    static SecretList Open(string value) => SecretList.Open(new SecretSetting("Secret", value), NoLogger.Instance);
}
