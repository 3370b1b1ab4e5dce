namespace AkkaRaft.Tests.Consensus;

internal static class Messages
{
    /// <summary>Ids have the form <c>index/term</c>, <paramref name="entries"/> <c>"4/2 5/2"</c>.</summary>
    public static AppendEntries Append(int from, long term, string after, string entries = "", long commit = 0, long round = 0) =>
        new(Entries.Node(from), new Term(term), round, Entries.Id(after), Entries.Ids(entries), new LogIndex(commit));

    public static AppendEntriesReply Accepted(int from, long term, long upTo, long? verified = null, long round = 0) =>
        AppendEntriesReply.Accepted(Entries.Node(from), new Term(term), round, new LogIndex(upTo), new LogIndex(verified ?? upTo));

    public static AppendEntriesReply Conflict(int from, long term, string at, string hint, long round = 0) =>
        AppendEntriesReply.Conflict(Entries.Node(from), new Term(term), round, Entries.Id(at), Entries.Id(hint));

    public static AppendEntriesReply Stale(int from, long term) => AppendEntriesReply.StaleTerm(Entries.Node(from), new Term(term));

    public static VoteRequest VoteRequest(int from, long term, string last, long round = 1) =>
        new(Entries.Node(from), new Term(term), ElectionKind.Vote, round, Entries.Id(last));

    /// <summary>The sender is still in <paramref name="term"/> and would campaign in the next one.</summary>
    public static VoteRequest PreVoteRequest(int from, long term, string last, long round = 1) =>
        new(Entries.Node(from), new Term(term), ElectionKind.PreVote, round, Entries.Id(last));

    public static VoteReply VoteReply(int from, long term, ElectionKind kind, long round, VoteRefusal refusal = VoteRefusal.None) =>
        new(Entries.Node(from), new Term(term), kind, round, refusal);

    public static StoredSnapshot Snapshot(string last, int voters = 3, long length = 10) =>
        new(new SnapshotMeta(Entries.Id(last), Entries.Voters(voters)), length, 7);

    public static InstallSnapshot Piece(int from, long term, StoredSnapshot snapshot, long offset, int bytes, long transfer = 1) =>
        new(Entries.Node(from), new Term(term), new TransferId(new Term(term), transfer), snapshot, offset, new byte[bytes]);

    public static InstallSnapshotReply Install(int from, long term, InstallOutcome outcome, long next = 0, long match = 0, long transfer = 1) =>
        new(Entries.Node(from), new Term(term), new TransferId(new Term(term), transfer), outcome, next, new LogIndex(match));

    public static Propose Propose(params string[] commands) =>
        new([.. commands.Select((command, i) => new Proposal(i + 1, Entries.Command(command)))]);

    public static Read Read(params long[] ids) => new(ids);

    public static EntriesPersisted LogDurable(long write, string last) => new(write, Entries.Id(last));

    public static TermPersisted TermDurable(long term, int? vote = null) =>
        new(new Term(term), vote is { } v ? Entries.Node(v) : null);
}
