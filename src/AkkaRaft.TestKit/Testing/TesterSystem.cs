using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Archive;

namespace AkkaRaft.TestKit.Testing;

/// <summary>The ActorSystem in which tests run state machines without a node.</summary>
internal static class TesterSystem
{
    public const string Quiet = """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        """;

    // Shared, because a system takes longer to start than most tests take to run. It has only background threads.
    static readonly ConcurrentDictionary<string, Lazy<ActorSystem>> Shared = new();

    /// <summary>The system that has these settings of the application.</summary>
    public static ActorSystem With(string hocon) => Shared.GetOrAdd(hocon, text => new(() => Create(text))).Value;

    /// <summary>Creates a new type registry, so that no test relies on types that another registered.</summary>
    public static PayloadTypes NewTypes(string hocon = "") => new((ExtendedActorSystem)With(hocon));

    // A node has Akka.Remote, whose serializers write the texts, numbers and Protobuf messages in its backups.
    static ActorSystem Create(string hocon)
    {
        var system = ActorSystem.Create("machine-tester",
            ConfigurationFactory.ParseString($"{Quiet}\nakka.actor.provider = local\nakka.extensions = []")
                .WithFallback(ConfigurationFactory.ParseString(hocon)));
        FoldMachine.AddSerializersOfNode(system);
        return system;
    }
}
