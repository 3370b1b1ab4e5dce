using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Delivery;
using Akka.Hosting;
using Akka.Persistence.Journal;
using Akka.Persistence.Sql;
using AkkaRaft.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Persistence.Tests.Service;

/// <summary>
/// The program of this project: a service with a cluster, sharding, a web server, an event adapter and a serializer in
/// code. Each part that a command must leave alone prints "started" when it starts.
/// </summary>
internal static class BankService
{
    static async Task Main(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        var settings = builder.Configuration;
        builder.Logging.ClearProviders();
        builder.Services.AddHostedService<Worker>();
        builder.Services.AddRaft();
        builder.Services.AddAkka("bank", akka =>
        {
            akka.WithClustering(new ClusterOptions { SeedNodes = [settings["Seed"]!] })
                .WithRaftPersistence(settings.GetSection("Raft"),
                    journal => journal.AddWriteEventAdapter<Shouting>("shouting", [typeof(Secret)]))
                .WithCustomSerializer("secret", [typeof(Secret)], system => new SecretSerializer(system))
                .WithExtension<ExtensionProvider>()
                .WithActors((_, _) => Console.WriteLine("started: the actors"))
                .WithShardRegion<Diary>("diaries", id => Props.Create(() => new Diary(id)),
                    HashCodeMessageExtractor.Create(1, message => message as string),
                    new ShardOptions { StateStoreMode = StateStoreMode.Persistence })
                .AddHocon(Group.Patient, HoconAddMode.Prepend);
            AddDatabase(akka, settings["Database"]!);
        });

        var app = builder.Build();
        // Some services do this, which creates the system before the host starts.
        if (settings["Early"] is not null) app.Services.GetRequiredService<ActorSystem>();
        app.Lifetime.ApplicationStarted.Register(() => Console.WriteLine("started: the web server"));
        app.MapPost("/{id}", (string id, ActorRegistry actors) => actors.Get<Diary>().Ask<string>(id, Entity.Patience));
        await app.RunAsync();
    }

    static void AddDatabase(AkkaConfigurationBuilder akka, string connection)
    {
        var database = $"connection-string = \"{connection}\", provider-name = PostgreSQL.15, auto-initialize = on";
        akka.AddHocon($$"""
            akka.persistence {
              journal.sql { {{database}} }
              snapshot-store.sql { {{database}} }
              query.journal.sql { {{database}}, write-plugin = akka.persistence.journal.sql }
            }
            """, HoconAddMode.Prepend).AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append);
    }

    /// <summary>Writes a word at each request, and answers with all that it has recovered.</summary>
    sealed class Diary : ReceivePersistentActor
    {
        public Diary(string id)
        {
            PersistenceId = id;
            List<Secret> words = [];
            Recover<Secret>(words.Add);
            Recover<SnapshotOffer>(offer => words.Add((Secret)offer.Snapshot));
            Command<string>(_ =>
            {
                // The serializer of this event comes with Akka.Cluster's provider, which a command does not have.
                Persist(new DurableProducerQueue.MessageSent<Deposited>(1, new Deposited(5), false, "q", 0), _ => { });
                Persist(new Secret("new"), _ => Sender.Tell(string.Join(' ', words)));
            });
        }

        public override string PersistenceId { get; }
    }

    /// <summary>Changes the event, so that a test sees whether it has run.</summary>
    sealed class Shouting : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Secret($"{evt}!");
    }

    sealed class Worker : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Console.Out.WriteLineAsync("started: a service");

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    sealed class Extension : IExtension;

    sealed class ExtensionProvider : ExtensionIdProvider<Extension>
    {
        public override Extension CreateExtension(ExtendedActorSystem system)
        {
            Console.WriteLine("started: an extension");
            return new Extension();
        }
    }
}
