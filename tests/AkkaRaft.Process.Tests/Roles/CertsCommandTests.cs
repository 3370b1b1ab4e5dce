using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Process.Tests.Served;

namespace AkkaRaft.Process.Tests.Roles;

public sealed class CertsCommandTests(ITestOutputHelper output) : ServedTest(output)
{
    static readonly string[] IssueNode = ["certs", "issue", "n", "--role", "node", "--host", "::1", "--host", "*.a.b"];

    [FactWith(Needs.Shell), UnsupportedOSPlatform("windows"), Slow]
    public Task Keys_are_private_and_nothing_is_replaced_without_force() => InFolder(async user =>
    {
        await user.Succeeds("certs", "ca");
        await user.Succeeds(IssueNode);
        var (before, key) = (Contents(user), Path.Combine(user.Path, "tls", "n.key"));

        foreach (var again in (string[][])[["certs", "ca"], IssueNode, ["certs", "renew", "tls/n.crt"]])
            (await user.Ends(3, again)).Errors.Single().ShouldEndWith("add --force. Nothing was written.");
        Contents(user).ShouldBe(before);

        File.SetUnixFileMode(key, File.GetUnixFileMode(key) | UnixFileMode.OtherRead);
        await user.Succeeds([.. IssueNode, "--force"]);
        Contents(user).Except(before).Select(file => file.Name).ShouldBe(["n.crt", "n.key"]);
        Directory.GetFiles(Path.Combine(user.Path, "tls"), "*.key").Select(File.GetUnixFileMode)
            .ShouldBe(Enumerable.Repeat(UnixFileMode.UserRead | UnixFileMode.UserWrite, 2));
    });

    [FactWith(Needs.Shell | Needs.OpenSsl), Slow]
    public Task A_renewal_keeps_role_and_hosts_and_needs_the_CA_that_issued_it() => InFolder(async user =>
    {
        await Bash.Succeeds(user.Path, "mkdir tls; openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=old "
            + "-addext keyUsage=critical,keyCertSign -keyout tls/ca.key -out tls/ca.crt");
        await user.Succeeds([.. IssueNode, "--days", "1"]);
        var old = (await user.Succeeds("certs", "explain", "tls/n.crt")).Split('\n');

        var said = await user.Succeeds("certs", "renew", "tls/n.crt", "--force");

        var renewed = (await user.Succeeds("certs", "explain", "tls/n.crt")).Split('\n');
        renewed[..3].ShouldBe(
            ["subject  CN=n", "role     node: everything, as a member of any group", "hosts    *.a.b, ::1"]);
        renewed.Except(old).Select(line => line.Split(' ')[0]).ShouldBe(["valid", "key"]);
        said.ShouldEndWith(old[^1].Split(' ')[^1]);
        Expiry("n").ShouldBe(Expiry("ca"));

        await user.Succeeds("certs", "ca", "--dir", "other", "--name", "old");
        (await user.Ends(3, "certs", "renew", "tls/n.crt", "--force", "--ca", "other")).Errors.Single()
            .ShouldStartWith("This CA has not issued tls/n.crt");
        (await user.Ends(1, "certs", "explain", "tls/n.crt", "--ca", "other")).Output.ShouldContain("problem  ");

        DateTime Expiry(string name)
        {
            using var read = X509CertificateLoader.LoadCertificateFromFile(
                Path.Combine(user.Path, "tls", $"{name}.crt"));
            return read.NotAfter;
        }
    });

    [Fact, Slow]
    public Task Explain_says_why_a_certificate_would_be_refused() => InFolder(async user =>
    {
        using var authority = new TestAuthority(user.Path, "ca");
        (string File, string Why)[] wrong =
        [
            (authority.Issue("none", roles: []).Certificate, "has no valid role"),
            (authority.Issue("two", roles: ["node", "operator"]).Certificate, "It has 2 roles"),
            (authority.Issue("old", end: DateTimeOffset.UtcNow.AddDays(-1), roles: ["node"]).Certificate,
                "has expired"),
            (authority.Issue("half", onlyFor: TestAuthority.ClientAuth, roles: ["node"]).Certificate, "serverAuth"),
        ];

        foreach (var (file, why) in wrong) (await user.Ends(1, "certs", "explain", file)).Output.ShouldContain(why);
        (await user.Ends(3, "certs", "explain", "none.key")).Errors.Single().ShouldContain("has no certificate");
    });

    [Theory]
    [InlineData(2, "a --role node", "Add --host")]
    [InlineData(2, "a --role node --host a:4051", "without a port")]
    [InlineData(2, "a --role node --host 10.0.1", "is not a host")]
    [InlineData(2, "a --role client", "Add --group")]
    [InlineData(2, "a --role client --group a+b", "group id")]
    [InlineData(2, "a --role operator --read-only", "limit only a client")]
    [InlineData(2, "CA --role operator --force", "the CA's own files")]
    [InlineData(2, "../a --role operator", "is not a name")]
    [InlineData(3, "a --role operator", "create one with akkaraft certs ca")]
    public Task A_mistake_is_explained_and_writes_nothing(int exitCode, string arguments, string why) =>
        InFolder(async user =>
    {
        var run = await user.Ends(exitCode, ["certs", "issue", .. arguments.Split(' ')]);

        run.Errors[0].ShouldContain(why);
        Directory.GetFileSystemEntries(user.Path).ShouldBeEmpty();
    });

    static List<(string Name, string Text)> Contents(ServedFolder user) => [.. Directory
        .GetFiles(Path.Combine(user.Path, "tls")).Order()
            .Select(file => (Path.GetFileName(file), File.ReadAllText(file)))];
}
