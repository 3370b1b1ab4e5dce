namespace AkkaRaft.Journals;

/// <summary>An event in a journal, in the stable format of raft.proto.</summary>
internal abstract record JournalEvent;
