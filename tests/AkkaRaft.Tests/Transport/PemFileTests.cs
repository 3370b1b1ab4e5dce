using System.Text;
using AkkaRaft.Authorization;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport;

/// <summary>Certificates, keys, CA bundles and deny lists, as OpenSSL, shells and editors write them.</summary>
public sealed class PemFileTests : IAsyncLifetime
{
    const string Hex = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    readonly TlsSystems _systems = new();

    string Joined => Path.Combine(_systems.Folder, "joined.pem");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Theory]
    [InlineData("plain", "plain"), InlineData("bom", "bom"), InlineData("described", "described")]
    [InlineData("bom", "utf-16"), InlineData("utf-16", "plain"), InlineData("utf-16", "utf-16")]
    [InlineData("pasted", "pasted")]
    public void Joined_files_lose_nothing(string first, string second)
    {
        var own = _systems.Authority.Issue("node");
        File.WriteAllBytes(Joined, [.. Saved(_systems.Foreign.Pem, first), .. Saved(_systems.Authority.Pem, second)]);
        File.WriteAllBytes(own.Key,
            [.. Saved(File.ReadAllText(own.Certificate), first), .. Saved(File.ReadAllText(own.Key), second)]);

        Trusted(own with { Certificate = own.Key }).ShouldBe(["CN=foreign", "CN=authority"]);
        var denied = DenyList.Read(Joined);
        (denied.Keys.Count, denied.Problem).ShouldBe((2, null));
    }

    [FactWith(Needs.Shell)]
    public async Task The_tool_issues_from_a_joined_bundle_and_copies_all_its_CAs()
    {
        var all = _systems.Foreign.Pem + _systems.Authority.Pem + _systems.Authority.KeyPem;
        await File.WriteAllTextAsync(Path.Combine(_systems.Folder, "ca.crt"), all);

        await Bash.Succeeds(_systems.Folder,
            "cp ca.crt ca.key; akkaraft certs issue ann --role operator --ca .; cp tls/ca.crt joined.pem");

        Trusted(_systems.Authority.Issue("node")).ShouldBe(["CN=foreign", "CN=authority"], ignoreOrder: true);
    }

    [TheoryWith(Needs.Shell | Needs.OpenSsl)]
    [InlineData("openssl x509 -in shop.crt -text -subject -serial -fingerprint -sha256")]
    [InlineData("openssl x509 -in shop.crt -trustout")]
    [InlineData("openssl pkcs12 -export -in shop.crt -inkey shop.key -passout pass: "
        + "| openssl pkcs12 -passin pass: -nodes")]
    [InlineData("openssl pkcs12 -export -in shop.crt -inkey shop.key -passout pass: "
        + "| openssl pkcs12 -passin pass: -passout pass:secret")]
    [InlineData("openssl x509 -in shop.crt -pubkey")]
    public async Task What_OpenSSL_writes_can_be_used_and_denied(string command)
    {
        var own = _systems.Authority.Issue("shop");

        await Bash.Succeeds(_systems.Folder, $"{command} > joined.pem");

        var denied = DenyList.Read(Joined);
        denied.Problem.ShouldBeNull();
        denied.Keys.ShouldBe([Load(own with { Certificate = Joined }, _systems.Authority.File).Identity.Key]);
    }

    [TheoryWith(Needs.Shell | Needs.OpenSsl)]
    [InlineData("openssl ec -in shop.key -aes256 -passout pass:secret", "shop.key", "openssl pkcs8 -topk8")]
    [InlineData("openssl x509 -in shop.crt -outform der", "shop.crt", "openssl x509 -inform der")]
    [InlineData("openssl x509 -in authority.crt -addreject clientAuth", "authority.crt", "trust settings")]
    public async Task An_unsupported_form_is_named(string command, string file, string advice)
    {
        var own = _systems.Authority.Issue("shop");

        await Bash.Succeeds(_systems.Folder, $"{command} > new; mv new {file}");

        Should.Throw<RaftSettingsException>(() => Load(own, _systems.Authority.File)).Message.ShouldContain(advice);
    }

    [Theory, InlineData("#", "\n"), InlineData("# ", "\n"), InlineData("# ", "\n# "), InlineData("old", "\n")]
    public void A_CA_that_is_commented_out_is_not_trusted(string prefix, string lineBreak)
    {
        File.WriteAllText(Joined,
            $"{prefix}{_systems.Foreign.Pem.ReplaceLineEndings(lineBreak)}\n{_systems.Authority.Pem}");

        Trusted(_systems.Authority.Issue("node")).ShouldBe(["CN=authority"]);
    }

    [Theory, InlineData(""), InlineData("-----END CERTIFICATE-----")]
    public async Task A_damaged_CA_is_named_and_the_others_are_used(string end)
    {
        await File.WriteAllTextAsync(Joined, $"\n-----BEGIN CERTIFICATE-----\nMIIB\n{end}\n{_systems.Authority.Pem}");

        var (_, log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("node"), Joined));

        await log.Has("Warning", "joined.pem", "line 2 is damaged");
    }

    [Theory]
    [InlineData(Hex), InlineData("key-sha256:0123"), InlineData($"sha256:{Hex}"), InlineData("\0\0\0\0\0\0")]
    [InlineData("-----BEGIN CERTIFICATE-----\nMIIB"), InlineData("-----END CERTIFICATE-----")]
    public void A_mistyped_entry_does_not_pass_for_the_description_of_a_certificate(string entry)
    {
        File.WriteAllText(Joined, $"# stolen\n{entry}\nkey-sha256:{Hex}\n{_systems.Foreign.Pem}");

        var denied = DenyList.Read(Joined);

        denied.Problem.ShouldStartWith("Line 2 is neither");
        denied.Keys.Count.ShouldBe(2);
    }

    [Theory, InlineData("shop.crt"), InlineData("subject=CN=valkey-shard1")]
    public async Task Other_text_in_a_deny_list_gets_a_warning(string text)
    {
        await File.WriteAllTextAsync(Joined, $"{text}\n{_systems.Foreign.Pem}");

        var (_, log) =
            _systems.Start(_systems.Hocon(_systems.Authority.Issue("node"), more: $"deny-list = \"{Joined}\""));

        await log.Has("Warning", "line 1, is ignored");
    }

    [Fact]
    public void A_CA_that_is_joined_to_a_line_of_text_is_not_lost_in_silence()
    {
        File.WriteAllText(Joined, $"{_systems.Authority.Pem}\n# end{_systems.Foreign.Pem}");

        Load(_systems.Authority.Issue("node"), Joined).Skipped.ShouldHaveSingleItem().ShouldContain("line break");
    }

    [Fact]
    public void A_certificate_is_denied_after_a_comment_without_a_line_break_but_not_inside_comments()
    {
        File.WriteAllText(Joined,
            $"# {_systems.Authority.Pem.ReplaceLineEndings("\n# ")}\n# stolen{_systems.Foreign.Pem}");

        var denied = DenyList.Read(Joined);

        denied.Problem.ShouldBeNull();
        denied.Keys.ShouldBe(DenyList.Read(_systems.Foreign.File).Keys);
    }

    static byte[] Saved(string pem, string form) => form switch
    {
        "bom" => Encoding.UTF8.GetBytes($"\uFEFF{pem}\n"),
        "utf-16" => Encoding.Unicode.GetBytes($"\uFEFF{pem}\n".ReplaceLineEndings("\r\n")),
        "described" => Encoding.Latin1.GetBytes($"Müller's shop\n=====\n{pem}\n"),
        "pasted" => Encoding.UTF8.GetBytes($"\n{pem}\n".ReplaceLineEndings(" \r\u00A0 ")),
        _ => Encoding.UTF8.GetBytes(pem),
    };

    static TlsCertificates Load(TestCertificate own, string authority) =>
        TlsCertificates.Load(new TlsSettings(own.Certificate, own.Key, "", authority, true, default, default));

    IEnumerable<string> Trusted(TestCertificate own) =>
        Load(own, Joined).Policy(DateTimeOffset.UtcNow).CustomTrustStore.Select(one => one.Subject);
}
