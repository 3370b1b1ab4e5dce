namespace AkkaRaft.Persistence;

/// <summary>The plug-ins that <see cref="JournalCopy"/> imports from or exports to, by their paths.</summary>
/// <param name="JournalPluginId">Such as <c>akka.persistence.journal.sql</c>.</param>
/// <param name="SnapshotPluginId">Such as <c>akka.persistence.snapshot-store.sql</c>.</param>
/// <param name="ReadJournalPluginId">Such as <c>akka.persistence.query.journal.sql</c>. It must have the current
/// queries of persistence ids, of all events and by persistence id, and give the events' tags.</param>
public sealed record OtherJournal(string JournalPluginId, string SnapshotPluginId, string ReadJournalPluginId);
