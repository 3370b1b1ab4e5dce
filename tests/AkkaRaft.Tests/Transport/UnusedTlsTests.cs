using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport;

[Trait("Category", "Integration")]
public sealed class UnusedTlsTests : IAsyncLifetime
{
    readonly TlsSystems _systems = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Fact]
    public void Variables_without_TLS_are_named_and_their_values_are_not()
    {
        var warning = WarningWithVariables(TlsSystems.Remoting(0)).ShouldNotBeNull();

        warning.ShouldStartWith("AKKARAFT_TLS_CERTIFICATE, AKKARAFT_TLS_PRIVATE_KEY_PASSWORD are set, but TLS is off");
        warning.ShouldContain("Include hocon/tls.conf");
        warning.ShouldNotContain("secret");
    }

    [Fact]
    public void An_encrypted_port_is_no_warning()
    {
        WarningWithVariables(RepositoryRoot.Read("hocon", "tls.conf")).ShouldBeNull();
        WarningWithVariables("akka.remote.dot-netty.tcp.enable-ssl = on").ShouldBeNull();
    }

    /// <summary>By a key: a variable would reach the other tests of this process.</summary>
    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task Nodes_and_clients_log_it(bool isNode)
    {
        var (system, lines) = _systems.Start($$"""
            {{TlsSystems.Remoting(0)}}
            akka.raft { tls.certificate = node.crt, node-id = "1", data-dir = "{{_systems.Folder}}" }
            """);
        var self = $"1=127.0.0.1:{system.Provider.DefaultAddress.Port}";

        if (isNode)
        {
            Raft.Get(system).Start(Props.Create<Groups.Tally>(),
                RaftSettings.Create(system).WithClusterId(new ClusterId("plain")).WithMembers(RaftMember.Parse(self)));
        }
        else
        {
            await RaftClient.Create(system, RaftClientSettings.Default.WithClusterId(new ClusterId("plain"))
                .WithContactPoints([RaftMember.Parse(self)])).DisposeAsync();
        }

        await lines.Has("Warning", "akka.raft.tls.certificate is set, but TLS is off");
    }

    static string? WarningWithVariables(string hocon) =>
        UnusedTlsWarning.Warning(ConfigurationFactory.ParseString(hocon), name =>
            name is "AKKARAFT_TLS_CERTIFICATE" or "AKKARAFT_TLS_PRIVATE_KEY_PASSWORD" ? "secret" : "");
}
