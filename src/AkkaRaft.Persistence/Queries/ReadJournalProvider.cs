using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;

namespace AkkaRaft.Persistence.Queries;

/// <summary>Provides the read journal. Akka creates it from its configuration.</summary>
internal sealed class ReadJournalProvider(ExtendedActorSystem system, Config config) : IReadJournalProvider
{
    public IReadJournal GetReadJournal() => new RaftReadJournal(system, config.GetString("write-plugin"));
}
