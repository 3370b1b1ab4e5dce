using Akka.Event;
using AkkaRaft.Tests.Groups;
using AkkaRaft.Tests.Transport;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Settings;

/// <summary>No test here opens a port beyond loopback: the refusal comes first.</summary>
[Trait("Category", "Integration")]
public sealed class OpenPortTests : IAsyncLifetime
{
    const string Tcp = "akka.remote.dot-netty.tcp";
    const string Refusal = "without a secret, so anyone who reaches its port";

    readonly TlsSystems _systems = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Theory]
    [InlineData("hostname = \"0.0.0.0\""), InlineData("hostname = \"::\""), InlineData("hostname = \"192.0.2.1\"")]
    [InlineData("hostname = \"\", public-hostname = \"127.0.0.1\"")]
    [InlineData("hostname = \"\", transport-class = \"" + SocketSettings.DotNettyTransport + "\"")]
    public void Without_a_secret_nothing_listens_beyond_loopback(string address)
    {
        var refusal = _systems.Refusal($"{TlsSystems.WithAdapter}\n{Tcp} {{ {address} }}").Message;

        refusal.ShouldContain(Refusal);
        refusal.ShouldContain("akkaraft secret new > raft.secret");
        refusal.ShouldContain("export AKKARAFT_SECRET=raft.secret");
    }

    [Theory]
    [InlineData("127.0.0.1"), InlineData("127.0.0.5"), InlineData("localhost"), InlineData("::1"), InlineData("[::1]")]
    public void Loopback_needs_no_setting(string host) => Open(host, secret: null).Credentials.ShouldBeNull();

    [Fact]
    public void A_secret_or_the_word_none_allows_any_address()
    {
        Open("0.0.0.0", ClusterSecret.New()).Keyring.AcceptsPlain.ShouldBeFalse();
        Open("0.0.0.0", "none").Keyring.AcceptsPlain.ShouldBeTrue();
    }

    [Theory]
    [InlineData($"{Tcp}.hostname = \"0.0.0.0\"", "10.0.0.1")]
    [InlineData($"{Tcp}.public-hostname = \"10.0.0.1\"", "10.0.0.1")]
    [InlineData("akka.remote.artery.enabled = on", "10.0.0.1")]
    [InlineData("akka.remote.enabled-transports = [other]\nother.hostname = \"10.0.0.1\"", "10.0.0.1")]
    public void Remoting_without_the_adapter_has_the_same_rule(string hocon, string ownHost)
    {
        var config = ConfigurationFactory.ParseString($"akka.remote.enabled-transports = [\"{Tcp}\"]\n{hocon}");

        OpenPorts.Errors(config, secret: null, ownHost).ShouldHaveSingleItem().ShouldContain(Refusal);
        OpenPorts.Errors(config, new SecretSetting("Secret", "none"), ownHost).ShouldBeEmpty();
        OpenPorts.Errors(config, new SecretSetting("Secret", ClusterSecret.New()), ownHost).ShouldHaveSingleItem()
            .ShouldContain("could read and change the data");
    }

    [Theory]
    [InlineData("akka.remote.artery.enabled", "on")]
    [InlineData("akka.remote.enabled-transports", "[akka.remote.other]")]
    [InlineData("akka.remote.enabled-transports", "[akka.remote.dot-netty.tcp, akka.remote.other]")]
    public void A_transport_that_bypasses_TLS_is_refused(string key, string value)
    {
        var plain = ConfigurationFactory.ParseString($"{key} = {value}").WithFallback(Raft.RemotingConfig());
        var withTls = plain.WithFallback(ConfigurationFactory.ParseString(RepositoryRoot.Read("hocon", "tls.conf")));

        OpenPorts.Errors(withTls, secret: null, "127.0.0.1").ShouldHaveSingleItem().ShouldStartWith(key);
        OpenPorts.Errors(plain, secret: null, "127.0.0.1").ShouldBeEmpty();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Nodes_and_clients_refuse_a_secret_or_certificates_that_their_remoting_ignores(bool hasSecret)
    {
        var (system, _) = _systems.Start(
            TlsSystems.Remoting(0) + (hasSecret ? "" : "\nakka.raft.tls.certificate = node.crt"),
            secret: hasSecret ? ClusterSecret.New() : null);
        var self = RaftMember.Parse($"1=127.0.0.1:{system.Provider.DefaultAddress.Port}");
        var cluster = new ClusterId("plain");

        Should.Throw<RaftSettingsException>(() => Raft.Get(system).Start(Props.Create<Tally>(), RaftSettings
                .Create(system).WithClusterId(cluster).WithNodeId(self.Id).WithMembers(self)
                .WithDataDir(_systems.Folder)))
            .Message.ShouldContain("Add Raft.RemotingConfig()");
        Should.Throw<RaftSettingsException>(() =>
                RaftClient.Create(system, RaftClientSettings.Default.WithClusterId(cluster).WithContactPoints([self])))
            .Message.ShouldContain("Add Raft.RemotingConfig()");
    }

    [Fact]
    public async Task Certificates_in_HOCON_switch_on_TLS_and_roles()
    {
        var (certificate, key) = _systems.Authority.Issue("node");
        await using var cluster = new LocalCluster(1, more: $$"""
            akka.raft.tls { certificate = "{{certificate}}", private-key = "{{key}}" }
            akka.raft.tls.authority = "{{_systems.Authority.File}}"
            """);

        var system = (ExtendedActorSystem)cluster.NewSystem(1);

        system.Provider.DefaultAddress.Protocol.ShouldBe("akka.tls.tcp");
        AccessControl.Of(system).ShouldNotBeNull().IsEnforced.ShouldBeTrue();
    }

    [Fact]
    public void Certificates_beside_a_secret_are_refused_without_their_values()
    {
        var refusal =
            _systems.Refusal($"{TlsSystems.WithAdapter}\nakka.raft.tls.private-key-password = sesame", "none");

        refusal.Message.ShouldContain("Secret is set, and so are certificates: akka.raft.tls.private-key-password.");
        refusal.Message.ShouldNotContain("sesame");
    }

    /// <summary>Akka 1.5.74 runs CoordinatedShutdown when an outbound connection breaks during the handshake.</summary>
    [Fact]
    public void TLS_of_Akka_itself_is_warned_of()
    {
        var settings = RaftSettings.Create(ConfigurationFactory.ParseString(
            """cluster-id = orders, node-id = 1, data-dir = "/data", members = ["1=h:1"]"""));

        RemotingChecks.Check(ConfigurationFactory.ParseString($"{Tcp}.enable-ssl = on"), isRemote: true, settings)
            .ShouldHaveSingleItem().ShouldContain("Akka.Remote ends the whole ActorSystem");
    }

    static Protection Open(string host, string? secret) => Protection.Open(Raft.RemotingConfig(),
        ConfigurationFactory.ParseString($"hostname = \"{host}\""),
        secret is null ? null : new SecretSetting("Secret", secret), NoLogger.Instance, TimeProvider.System);
}
