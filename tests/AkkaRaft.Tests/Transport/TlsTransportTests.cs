using System.Net;
using System.Net.Sockets;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport;

public sealed class TlsTransportTests : IAsyncLifetime
{
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    readonly TlsSystems _systems = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Fact]
    public async Task Systems_of_one_authority_speak_to_each_other()
    {
        var (one, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("one")));
        var (two, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("two", password: "secret"),
            more: "private-key-password = secret"));
        var (atOne, atTwo) = (TlsSystems.Echo(one), TlsSystems.Echo(two));

        atTwo.ShouldStartWith("akka.tls.tcp://tls@127.0.0.1:");
        (await one.ActorSelection(atTwo).Ask<string>("hello", s_patience)).ShouldBe("hello");
        (await two.ActorSelection(atOne).Ask<string>("and back", s_patience)).ShouldBe("and back");
        // More than a TLS record and its frame hold, just below Akka.Remote's limit.
        var large = new string('x', 120_000);
        (await one.ActorSelection(atTwo).Ask<string>(large, s_patience)).ShouldBe(large);
    }

    [Fact]
    public async Task Messages_keep_their_order_however_large_they_are()
    {
        var (one, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("one")));
        var (two, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("two")));
        var inbox = Inbox.Create(one);
        var echo = one.ActorSelection(TlsSystems.Echo(two));
        var sent = Enumerable.Range(0, 300).Select(i => $"{i}:{new string('y', i * 211 % 50_000)}").ToList();

        foreach (var message in sent) echo.Tell(message, inbox.Receiver);

        foreach (var message in sent) ((string)inbox.Receive(s_patience)).ShouldBe(message);
    }

    /// <summary>It accepts its own certificate because of its clock, its authorities or a setting.</summary>
    [Theory]
    [InlineData("expired", "\"CN=bad\" has expired on")]
    [InlineData("foreign", "\"CN=bad\" was issued by \"CN=foreign\", which is not a certificate authority (CA) in")]
    [InlineData("other-host", "\"CN=bad\" names other.invalid, and not 127.0.0.1")]
    public async Task Peer_with_a_wrong_certificate_delivers_nothing_and_both_sides_log_why(string what, string reason)
    {
        var both = Path.Combine(_systems.Folder, "both.crt");
        await File.WriteAllTextAsync(both, _systems.Authority.Pem + Environment.NewLine + _systems.Foreign.Pem);
        var (good, log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("good")));
        var (bad, badLog) = what switch
        {
            "expired" => _systems.Start(_systems.Hocon(_systems.Authority.Issue("bad",
                end: DateTimeOffset.UtcNow.AddDays(-10))), new SlowClock(TimeSpan.FromDays(20))),
            "foreign" => _systems.Start(_systems.Hocon(_systems.Foreign.Issue("bad"), both)),
            _ => _systems.Start(_systems.Hocon(_systems.Authority.Issue("bad", host: "other.invalid"),
                more: "check-client-host = off")),
        };
        var (atGood, atBad) = (TlsSystems.Echo(good), TlsSystems.Echo(bad));

        bad.ActorSelection(atGood).Tell("let me in");
        await log.Has("A connection from 127.0.0.1 was refused: the certificate " + reason);
        await badLog.Has($"The system at 127.0.0.1:{good.Provider.DefaultAddress.Port} refuses this one: it says that "
            + "the certificate " + reason);

        good.ActorSelection(atBad).Tell("hello");
        await log.Has($"The system at 127.0.0.1:{bad.Provider.DefaultAddress.Port} was refused: the certificate "
            + reason);
        await badLog.Has("A connection from 127.0.0.1 refuses this one: it says that the certificate " + reason);
        await Should.ThrowAsync<AskTimeoutException>(() =>
            bad.ActorSelection(atGood).Ask<string>("let me in", TimeSpan.FromMilliseconds(300)));
        good.WhenTerminated.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task Peer_without_a_certificate_receives_the_reason()
    {
        var (good, log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("good")));
        using var tcp = new TcpClient();
        await tcp.ConnectAsync(IPAddress.Loopback, good.Provider.DefaultAddress.Port!.Value);

        var verdict = await FramedTls.VerdictWithoutCertificate(tcp, TimeSpan.FromSeconds(60));

        verdict.ShouldStartWith("it presented no certificate");
        await log.Has("A connection from 127.0.0.1 was refused: it presented no certificate");
    }

    [Fact]
    public async Task Peer_without_TLS_exchanges_nothing_in_either_direction()
    {
        var (good, log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("good")));
        var (plain, _) = _systems.Start(TlsSystems.Remoting(0));
        var (atGood, atPlain) = (TlsSystems.Echo(good), TlsSystems.Echo(plain));

        plain.ActorSelection(atGood.Replace("akka.tls.tcp", "akka.tcp")).Tell("let me in");
        await log.Has("A connection from 127.0.0.1 was refused: it does not use TLS");

        good.ActorSelection(atPlain.Replace("akka.tcp", "akka.tls.tcp")).Tell("hello");
        await log.Has(
            $"The system at 127.0.0.1:{plain.Provider.DefaultAddress.Port} did not complete the TLS handshake");
        await Should.ThrowAsync<AskTimeoutException>(
            () => plain.ActorSelection(atGood.Replace("akka.tls.tcp", "akka.tcp"))
                .Ask<string>("let me in", TimeSpan.FromMilliseconds(300)));
    }

    [Fact]
    public async Task A_probe_of_the_port_causes_no_warning()
    {
        var (good, log) = _systems.Start($"{_systems.Hocon(_systems.Authority.Issue("good"))}\nakka.loglevel = DEBUG");

        (await PortProbe.IsRefused(good.Provider.DefaultAddress, good.Settings.Config)).ShouldBeFalse();

        await log.Has("No association with");
        log.All.ShouldNotContain(line => line.StartsWith("Warning", StringComparison.Ordinal));
    }

    /// <summary>With Akka.Remote's own TLS such a peer ends the ActorSystem.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task Peer_that_breaks_off_or_never_answers_in_the_handshake_harms_nobody(bool breaksOff)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var (good, log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("good"),
            more: $"handshake-timeout = {(breaksOff ? "1m" : "500ms")}"));

        good.ActorSelection($"akka.tls.tcp://tls@127.0.0.1:{port}/user/x").Tell("hello");
        using var accepted = await listener.AcceptTcpClientAsync();
        if (breaksOff)
        {
            await accepted.GetStream().ReadExactlyAsync(new byte[100]);
            accepted.Close();
        }

        await log.Has($"The system at 127.0.0.1:{port} did not complete the TLS handshake", breaksOff
            ? "it closed the connection" : "did not answer within akka.raft.tls.handshake-timeout = 500ms");
        var (other, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("other")));
        // On a busy machine a real handshake may exceed the short timeout too.
        await Eventually.Holds("an echo", async () => await Record.ExceptionAsync(() =>
            good.ActorSelection(TlsSystems.Echo(other)).Ask<string>("hello", TimeSpan.FromSeconds(5))) is null);
        good.WhenTerminated.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task Renewed_certificate_is_taken_without_a_restart_and_an_unusable_one_is_not()
    {
        var (good, log) =
            _systems.Start(_systems.Hocon(_systems.Authority.Issue("good", end: DateTimeOffset.UtcNow.AddDays(3))));
        await log.Has("expires in 3 days", "akka.raft.tls.certificate = ");

        _systems.Foreign.Issue("good");
        await Shake(good);
        await log.Has("The changed certificate is not used", "was issued by \"CN=foreign\"");

        _systems.Authority.Issue("good", end: DateTimeOffset.UtcNow.AddDays(90));
        await Shake(good);
        await log.Has("The certificates were read again: that of this system is now valid until");
    }

    /// <summary>
    /// As Kubernetes mounts secrets: only the link <c>..data</c> changes, and new files may be older.
    /// </summary>
    [FactWith(Needs.Shell)]
    public async Task Renewed_certificate_behind_links_that_stay_is_taken()
    {
        var secret = Directory.CreateDirectory(Path.Combine(_systems.Folder, "secret")).FullName;
        void Mount(string version, DateTimeOffset end)
        {
            var issued = _systems.Authority.Issue("mounted", end: end);
            var folder = Directory.CreateDirectory(Path.Combine(secret, version)).FullName;
            foreach (var (file, name) in new[] { (issued.Certificate, "tls.crt"), (issued.Key, "tls.key"),
                (_systems.Authority.File, "ca.crt") })
            {
                File.Copy(file, Path.Combine(folder, name));
                File.SetLastWriteTimeUtc(Path.Combine(folder, name),
                    new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc));
            }

            File.Delete(Path.Combine(secret, "..data"));
            Directory.CreateSymbolicLink(Path.Combine(secret, "..data"), version);
        }

        Mount("..2026_01_01", DateTimeOffset.UtcNow.AddDays(3));
        foreach (var name in (string[])["tls.crt", "tls.key", "ca.crt"])
            File.CreateSymbolicLink(Path.Combine(secret, name), $"..data/{name}");
        var (good, log) = _systems.Start(
            _systems.Hocon(new TestCertificate(Path.Combine(secret, "tls.crt"), Path.Combine(secret, "tls.key")),
                Path.Combine(secret, "ca.crt")));
        await log.Has("expires in 3 days");

        Mount("..2026_03_01", DateTimeOffset.UtcNow.AddDays(90));
        await Shake(good);

        await log.Has("The certificates were read again: that of this system is now valid until");
    }

    // A new system each time, because open connections stay.
    async Task Shake(ExtendedActorSystem system)
    {
        var (other, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue($"other-{Guid.NewGuid():N}")));
        (await system.ActorSelection(TlsSystems.Echo(other)).Ask<string>("hello", s_patience)).ShouldBe("hello");
    }

    sealed class SlowClock(TimeSpan by) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() - by;
    }
}
