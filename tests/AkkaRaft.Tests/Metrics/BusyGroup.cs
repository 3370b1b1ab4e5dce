using AkkaRaft.Tests.Groups;
using AkkaRaft.Tests.Transport;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace AkkaRaft.Tests.Metrics;

/// <summary>Three nodes that have done something for each instrument, all asked by node 1's client.</summary>
public sealed class BusyGroup : IAsyncLifetime
{
    public const int Commands = 40;
    public const int Queries = 3;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    const string Name = "busy";

    readonly int _port = FreePort.Next();
    readonly LocalCluster _projecting = new(1, "projecting");
    readonly TlsSystems _tls = new();
    MeterProvider? _prometheus;
    AkkaRaft.Metrics.BackupMetrics? _backups;

    public LocalCluster Nodes { get; } = new(3, Name);

    internal Collector Collector { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Collector = new Collector(Name);
        _prometheus = Sdk.CreateMeterProviderBuilder().AddMeter("AkkaRaft")
            .AddPrometheusHttpListener(options => options.Port = _port).Build();
        _tls.Start(_tls.Hocon(_tls.Authority.Issue(Name)));
        foreach (var node in new[] { 1, 2, 3 })
            Nodes.Start(node, settings => settings.WithSnapshotEntries(20).WithSnapshotTrailingEntries(10));
        foreach (var node in Nodes.Groups.Values) await node.WhenReady.WaitAsync(Patience);
        var group = Nodes.Groups[1];
        // As a host with scheduled backups does.
        _backups = new(group.Settings, TimeProvider.System, DateTimeOffset.UnixEpoch)
            { Archive = () => (TimeSpan.Zero, 0) };
        _backups.Set(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch);
        for (var i = 0; i < Commands; i++) await group.Propose<long>(new Increase(1), Patience);
        for (var i = 0; i < Queries; i++) await group.Query<long>(new HowMany(), timeout: Patience);
        await Should.ThrowAsync<CommandRejectedException>(group.Propose<long>(new HowMany(), Patience));
        await Eventually.Holds("the first measurements", async () => await group.GetStatus(Patience) is
            { Clock.Skew: not null, Resources: { HeapLimit: > 0, DiskBytes: > 0 } });
        await ProjectOneEvent();
    }

    public async Task DisposeAsync()
    {
        await Nodes.DisposeAsync();
        await _projecting.DisposeAsync();
        await _tls.DisposeAsync();
        Collector.Dispose();
        _backups?.Dispose();
        _prometheus?.Dispose();
    }

    public async Task<string> Scrape()
    {
        using var client = new HttpClient();
        return await client.GetStringAsync(new Uri($"http://localhost:{_port}/metrics"));
    }

    // Only a transactional group has projections.
    async Task ProjectOneEvent()
    {
        var system = _projecting.NewSystem(1);
        var source = new AkkaRaft.StateMachine.ProjectionSource(new("sales", ""),
            run => _ = run.Add(offset: 1, DateTime.UtcNow.Ticks, command: () => null).AsTask());
        var group = _projecting.Groups[1] = Raft.Get(system).StartWith(Akka.Actor.Props.Create<Groups.Acting.Sales>(),
            RaftSettings.Create(system), new OutboxHandlers(), projections: [source]);
        await Eventually.Holds("the event is handled",
            async () => await group.GetStatus(Patience) is { Projections: [{ Offset: 1 }] });
    }
}
