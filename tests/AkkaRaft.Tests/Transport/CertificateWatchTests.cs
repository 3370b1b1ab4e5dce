using System.Diagnostics.Metrics;
using AkkaRaft.Metrics;
using AkkaRaft.Tests.Transport.Sockets;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Transport;

/// <summary>The time and the TLS files change while a system runs.</summary>
public sealed class CertificateWatchTests : IAsyncLifetime
{
    readonly TlsSystems _systems = new();
    readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Fact]
    public async Task An_idle_system_warns_every_hour_before_and_after_its_certificate_expires()
    {
        var (_, log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("node")), _time);

        foreach (var hours in new[] { 15 * 24, 5 * 24, 0.5, 0.5, 11 * 24 }) _time.Advance(TimeSpan.FromHours(hours));

        await log.Has("Warning", "node.crt\" has expired");
        log.All.Count(line => line.Contains("expires in", StringComparison.Ordinal)).ShouldBe(2);
    }

    [Fact]
    public async Task The_CA_that_expires_first_in_the_chain_is_named()
    {
        using var branch = new TestAuthority(_systems.Folder, "branch", _systems.Authority);
        var own = branch.Issue("node");
        await File.AppendAllTextAsync(own.Certificate, $"\n{branch.Pem}");
        var (_, log) = _systems.Start(_systems.Hocon(own), _time);

        _time.Advance(TimeSpan.FromDays(990));

        await log.Has("Warning", "\"CN=branch\"", "expires in 9 days");
    }

    [Fact]
    public async Task A_gauge_has_the_time_left_of_the_certificate_and_its_CA_until_the_system_stops()
    {
        var (system, _) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("measured")), _time);
        _time.Advance(TimeSpan.FromDays(32));

        DaysLeft("CN=measured").ShouldBe(["own -2", "authority 968"], ignoreOrder: true);

        await system.Terminate();
        await Eventually.Holds("the gauge is gone", () => DaysLeft("CN=measured").Count == 0);
    }

    [Fact]
    public async Task A_renewal_that_arrives_early_is_used_once_it_is_valid()
    {
        var (system, log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("node")), _time);
        var files = AkkaRaft.Transport.TlsTransport.CredentialsOf(system)!;
        var old = files.Current.Entries[0].Identity.Key;

        _systems.Authority.Issue("node", start: _time.GetUtcNow().AddSeconds(10));
        files.Current.Entries[0].Identity.Key.ShouldBe(old);
        _time.Advance(TimeSpan.FromSeconds(1));
        await log.Has("is not used", "is not valid before");
        _time.Advance(TimeSpan.FromSeconds(11));

        files.Current.Entries[0].Identity.Key.ShouldNotBe(old);
    }

    [Theory]
    [InlineData("node.key", "The changed certificate is not used")]
    [InlineData("authority.crt", "The changed certificate is not used")]
    [InlineData("denied.txt", "Line 1 is neither")]
    public async Task A_file_that_would_stop_the_next_start_is_reported_again(string file, string warning)
    {
        var log = StartWithDenyList(_systems.Authority.Issue("node"));

        Write(file, "mistake");
        _time.Advance(TimeSpan.FromSeconds(1));
        _time.Advance(TimeSpan.FromHours(1));

        await Eventually.Holds("two warnings", () =>
            log.All.Count(line => line.Contains(warning, StringComparison.Ordinal)) == 2);
    }

    [Fact]
    public async Task A_running_system_reports_that_its_own_certificate_is_denied()
    {
        var own = _systems.Authority.Issue("node");
        var log = StartWithDenyList(own);

        Write("denied.txt", await File.ReadAllTextAsync(own.Certificate));
        _time.Advance(TimeSpan.FromSeconds(1));

        await log.Has("Warning", "It denies this system's own certificate");
    }

    [Theory, InlineData("valid"), InlineData("expired"), InlineData("half renewed")]
    public async Task Removing_a_CA_closes_the_connections_of_its_holders_and_no_others(string ownCertificate)
    {
        var both = $"{_systems.Authority.Pem}\n{_systems.Foreign.Pem}";
        Task<TestTransport> Start(TestAuthority issuer, string name) => TestTransport.Start(
            _systems.Start(_systems.Hocon(issuer.Issue(name), Write($"{name}.ca", both),
                more: "handshake-timeout = 1m"), _time).System, hasTls: true);
        await using var node = await Start(_systems.Authority, "node");
        await using var kept = await Start(_systems.Authority, "kept");
        await using var removed = await Start(_systems.Foreign, "removed");
        var stays = await node.Call(kept.Address);
        TestConnection[] closed = [await node.Call(removed.Address), await removed.Call(node.Address)];
        await node.Next();

        // A rewrite of the file is no removal.
        foreach (var authorities in new[] { _systems.Authority.Pem, both })
        {
            Write("node.ca", authorities);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        closed[0].Write(1);
        var open = await removed.Next();
        await Eventually.Holds("the connection still works", () => open.Payloads.Count == 1);

        if (ownCertificate == "expired") _time.Advance(TimeSpan.FromDays(31));
        if (ownCertificate == "half renewed") Write("node.key", _systems.Foreign.KeyPem);
        Write("node.ca", _systems.Authority.Pem);
        _time.Advance(TimeSpan.FromSeconds(1));
        _time.Advance(TimeSpan.FromSeconds(1));

        await Eventually.Holds("both directions are closed", () => closed.All(one => one.Ended.Task.IsCompleted));

        // A file without the node's own CA is a mistake, and must not cut the node off.
        Write("node.ca", _systems.Foreign.Pem);
        _time.Advance(TimeSpan.FromSeconds(1));
        _time.Advance(TimeSpan.FromSeconds(1));
        stays.Write(1);
        var heard = await kept.Next();
        await Eventually.Holds("the other connection works", () => heard.Payloads.Count == 1);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_CA_file_that_is_cut_short_removes_no_CA_until_it_is_repaired(bool isHalfRenewed)
    {
        var both = $"{_systems.Authority.Pem}\n{_systems.Foreign.Pem}";
        var (system, log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("node"), Write("ca", both)), _time);
        var files = AkkaRaft.Transport.TlsTransport.CredentialsOf(system)!;
        if (isHalfRenewed) Write("node.key", _systems.Foreign.KeyPem);

        Write("ca", both[..^100]);
        _time.Advance(TimeSpan.FromSeconds(1));
        files.Current.AuthorityKeys.Count.ShouldBe(2);
        await log.Has("Warning", "is damaged or incomplete", "also trusts its previous CAs");

        Write("ca", _systems.Authority.Pem);
        files.Current.AuthorityKeys.Count.ShouldBe(1);
    }

    Lines StartWithDenyList(TestCertificate own) =>
        _systems.Start(_systems.Hocon(own, more: $"deny-list = \"{Write("denied.txt", "")}\""), _time).Lines;

    string Write(string name, string text)
    {
        var path = Path.Combine(_systems.Folder, name);
        File.WriteAllText(path, text);
        return path;
    }

    static List<string> DaysLeft(string subject)
    {
        List<string> found = [];
        var meter = RaftMeter.Denials.Meter;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter == meter && instrument.Name == "akkaraft.certificate.time_left")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, seconds, tags, _) =>
        {
            if (subject.Equals(tags[1].Value)) found.Add($"{tags[0].Value} {Math.Round(seconds / 86400)}");
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return found;
    }
}
