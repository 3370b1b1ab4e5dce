using System.CommandLine;
using Akka.Configuration;

namespace AkkaRaft.Persistence.Commands;

/// <summary>The part of a command line that names the plug-ins of the other journal.</summary>
internal sealed class OtherJournalOptions
{
    const string Journals = "akka.persistence.journal";
    const string SnapshotStores = "akka.persistence.snapshot-store";
    const string ReadJournals = "akka.persistence.query.journal";

    readonly Argument<string> _journal = new("plugin")
    {
        Description = $"The other journal in the service's configuration: sql for {Journals}.sql, or a full path.",
    };

    readonly Option<string?> _snapshots = new("--snapshot-store")
    {
        Description = $"The path of its snapshot store. [default: {SnapshotStores}.PLUGIN]", HelpName = "PATH",
    };

    readonly Option<string?> _queries = new("--read-journal")
    {
        Description = $"The path of its read journal. [default: {ReadJournals}.PLUGIN]", HelpName = "PATH",
    };

    public void AddTo(Command command)
    {
        command.Add(_journal);
        command.Add(_snapshots);
        command.Add(_queries);
    }

    /// <exception cref="ConfigurationException">The service lacks one of the plug-ins.</exception>
    public OtherJournal Read(ParseResult result, Config service)
    {
        var given = result.GetRequiredValue(_journal);
        var name = given.Split('.')[^1];
        var other = new OtherJournal(name == given ? $"{Journals}.{name}" : given,
            result.GetValue(_snapshots) ?? $"{SnapshotStores}.{name}",
            result.GetValue(_queries) ?? $"{ReadJournals}.{name}");
        if (other.JournalPluginId == RaftPersistence.JournalPluginId)
            throw new ConfigurationException($"{given} is the journal in the Raft group. Nothing was copied. Name the "
                + "other one, such as sql.");
        Require(other.JournalPluginId, "correct the name");
        Require(other.SnapshotPluginId, $"give its path with {_snapshots.Name}");
        Require(other.ReadJournalPluginId, $"give its path with {_queries.Name}");
        return other;

        void Require(string path, string alternative)
        {
            if (!service.HasPath($"{path}.class"))
                throw new ConfigurationException($"The service's configuration has no plug-in {path}. Nothing was "
                    + "copied. Add its settings and its package's default configuration in AddAkka, or "
                    + $"{alternative}.");
        }
    }
}
