using Akka.Hosting;
using AkkaRaft.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Coordination.Tests;

/// <summary>A host with a single coordination node in memory.</summary>
public class CoordinationHost : IAsyncLifetime
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    IHost? _host;

    public RaftClient Client { get; private set; } = null!;

    public IServiceProvider Services => _host!.Services;

    public async Task InitializeAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddRaftCoordination(options => options.LeaseDuration = Patience);
        builder.Services.AddAkka("test", akka => Configure(akka.AddHocon(
            "akka { loglevel = ERROR, stdout-loglevel = OFF, raft.client.request-timeout = 60s }",
                HoconAddMode.Append)));
        builder.Services.UseInMemoryRaft();
        await (_host = builder.Build()).StartAsync();
        Client = await Services.GetRequiredService<IRaft<CoordinationMachine>>().GetClient(Patience);
    }

    public async Task DisposeAsync()
    {
        await _host!.StopAsync();
        _host.Dispose();
    }

    /// <summary>The locks of another process.</summary>
    public RaftLocks NewLocks(TimeProvider? time = null, TimeSpan? duration = null) => new(Client,
        new CoordinationOptions { LeaseDuration = duration ?? Patience, TimeProvider = time ?? TimeProvider.System });

    protected virtual void Configure(AkkaConfigurationBuilder akka) => akka.WithRaftCoordination();
}
