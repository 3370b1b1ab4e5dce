using Akka.Actor;
using Akka.Hosting;
using AkkaRaft.Hosting;
using AkkaRaft.Persistence;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Benchmarks.Watching;

/// <summary>Three hosts in this process, with real sockets and disks. Each has a journal, and the projection.</summary>
internal sealed class ScoreCluster : IAsyncDisposable
{
    public const string Projection = "scores";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    readonly List<IHost> _hosts = [];

    /// <summary>The leader's first.</summary>
    public IReadOnlyList<IRaft<Scores>> Nodes =>
        _hosts.ConvertAll(host => host.Services.GetRequiredService<IRaft<Scores>>());

    public ActorSystem System => _hosts[0].Services.GetRequiredService<ActorSystem>();

    public async Task Start(string folder)
    {
        var port = FreePorts.InARow(3);
        string[] members = [.. Enumerable.Range(0, 3).Select(place => $"{place + 1}=127.0.0.1:{port + place}")];
        for (var node = 1; node <= members.Length; node++)
        {
            var id = node;
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddRaft().AddAkka("scores", akka => akka
                .AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend)
                .WithRaftPersistence(Configure).WithRaft<Scores>(Configure)
                .WithRaftProjection<Scores>(Projection, Referee.Tag, envelope => envelope.Event));
            _hosts.Add(builder.Build());

            void Configure(RaftOptions options)
            {
                (options.ClusterId, options.NodeId, options.Members) = ("scores", $"{id}", members);
                (options.DataDir, options.ElectionPriority) = (Path.Combine(folder, $"node-{id}"), id == 1 ? 100 : 50);
            }
        }

        await Task.WhenAll(_hosts.Select(host => host.StartAsync()));
        await (await Nodes[0].GetClient()).TransferLeadership(new NodeId("1"), Patience);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
    }
}
