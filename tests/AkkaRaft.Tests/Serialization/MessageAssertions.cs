namespace AkkaRaft.Tests.Serialization;

/// <summary>Compares a deserialized message with the original.</summary>
internal static class MessageAssertions
{
    /// <summary>Compares lists by their elements, and payloads with their checksums.</summary>
    public static void ShouldBeTheSameAs(this object read, object written)
    {
        switch (read, written)
        {
            case (PeerMessage { Message: AppendEntries a } x, PeerMessage { Message: AppendEntries b } y):
                x.Header.ShouldBe(y.Header);
                (a with { Entries = b.Entries }).ShouldBe(b);
                a.Entries.ShouldBe(b.Entries);
                ChecksumsOf(a.Entries).ShouldBe(ChecksumsOf(b.Entries));
                break;
            case (EntriesAppended a, EntriesAppended b):
                a.Previous.ShouldBe(b.Previous);
                a.Entries.ShouldBe(b.Entries);
                ChecksumsOf(a.Entries).ShouldBe(ChecksumsOf(b.Entries));
                break;
            case (OutcomeRequest a, OutcomeRequest b):
                (a with { Commands = b.Commands }).ShouldBe(b);
                a.Commands.ShouldBe(b.Commands);
                break;
            case (OutcomeReply a, OutcomeReply b):
                (a with { Outcomes = b.Outcomes }).ShouldBe(b);
                a.Outcomes.ShouldBe(b.Outcomes);
                break;
            case (DigestReply a, DigestReply b):
                (a with { Hashes = b.Hashes, Key = b.Key }).ShouldBe(b);
                a.Hashes.ShouldBe(b.Hashes);
                a.Key.ShouldBe(b.Key);
                break;
            case (GroupsReply a, GroupsReply b):
                a.Nodes.ShouldBe(b.Nodes);
                break;
            case (ActionsReply a, ActionsReply b):
                (a with { Rows = b.Rows }).ShouldBe(b);
                a.Rows.ShouldBe(b.Rows);
                break;
            case (ChangesReply a, ChangesReply b):
                (a with { Rows = b.Rows }).ShouldBe(b);
                a.Rows.ShouldBe(b.Rows);
                break;
            case (WatchNotice a, WatchNotice b):
                (a with { RequestIds = b.RequestIds }).ShouldBe(b);
                a.RequestIds.ShouldBe(b.RequestIds);
                break;
            case (VerifyReply a, VerifyReply b):
                (a with { Check = b.Check }).ShouldBe(b);
                (a.Check! with { Compared = b.Check!.Compared, Skipped = b.Check.Skipped }).ShouldBe(b.Check);
                a.Check.Compared.ShouldBe(b.Check.Compared);
                a.Check.Skipped.ShouldBe(b.Check.Skipped);
                break;
            case (StoredRow a, StoredRow b):
                (a with { Bytes = b.Bytes }).ShouldBe(b);
                a.Bytes.ToArray().ShouldBe(b.Bytes.ToArray());
                break;
            case (SnapshotDirectory a, SnapshotDirectory b):
                (a with { Slots = b.Slots, Open = b.Open }).ShouldBe(b);
                a.Slots.ShouldBe(b.Slots);
                a.Open.ShouldBe(b.Open);
                break;
            case (ProposeBatch a, ProposeBatch b):
                (a with { Requests = b.Requests }).ShouldBe(b);
                a.Requests.ShouldBe(b.Requests);
                break;
            case (QueryBatch a, QueryBatch b):
                (a with { Requests = b.Requests }).ShouldBe(b);
                a.Requests.ShouldBe(b.Requests);
                break;
            case (ClientReplyBatch a, ClientReplyBatch b):
                (a with { Replies = b.Replies }).ShouldBe(b);
                a.Replies.ShouldBe(b.Replies);
                break;
            case (LeaderReply a, LeaderReply b):
                a.Members.ShouldBe(b.Members);
                (a with { Members = b.Members }).ShouldBe(b);
                break;
            case (MessageBundle a, MessageBundle b):
                a.Messages.Select(m => (m.To, m.From)).ShouldBe(b.Messages.Select(m => (m.To, m.From)));
                foreach (var (one, other) in a.Messages.Zip(b.Messages))
                    one.Message.ShouldBeTheSameAs(other.Message);
                break;
            case (Handshake a, Handshake b):
                a.Deaths.ShouldBe(b.Deaths);
                (a with { Deaths = b.Deaths }).ShouldBe(b);
                break;
            case (CoalescedHeartbeat a, CoalescedHeartbeat b):
                a.Quiescent.ShouldBe(b.Quiescent);
                (a with { Quiescent = b.Quiescent }).ShouldBe(b);
                break;
            case (MembershipRequest a, MembershipRequest b):
                a.Voters.ShouldBe(b.Voters);
                a.Learners.ShouldBe(b.Learners);
                (a with { Voters = b.Voters, Learners = b.Learners }).ShouldBe(b);
                break;
            case (StatusReply a, StatusReply b):
                a.Status.ShouldBeTheSame(b.Status);
                break;
            case (ActivityReply { Activity: var a }, ActivityReply { Activity: var b }):
                a.Happenings.ShouldBe(b.Happenings);
                a.Traffic.CommitTimes.ShouldBe(b.Traffic.CommitTimes);
                (a with { Happenings = b.Happenings, Traffic = a.Traffic with { CommitTimes = b.Traffic.CommitTimes } })
                    .ShouldBe(b);
                break;
            case (ExplainReply { Explanation: var a }, ExplainReply { Explanation: var b }):
                a.Status.ShouldBeTheSame(b.Status);
                a.Voters.ShouldBe(b.Voters);
                a.Outgoing.ShouldBe(b.Outgoing);
                a.LastCampaign?.Answers.ShouldBe(b.LastCampaign?.Answers);
                a.Commit?.Stored.ShouldBe(b.Commit?.Stored);
                (a with
                {
                    Status = b.Status,
                    Voters = b.Voters,
                    Outgoing = b.Outgoing,
                    LastCampaign = a.LastCampaign is null ? null : a.LastCampaign with
                        { Answers = b.LastCampaign!.Answers },
                    Commit = a.Commit is null ? null : a.Commit with { Stored = b.Commit!.Stored },
                }).ShouldBe(b);
                break;
            default:
                read.ShouldBe(written);
                break;
        }
    }

    static void ShouldBeTheSame(this RaftStatus read, RaftStatus written)
    {
        read.Peers.ShouldBe(written.Peers);
        read.Dropped.ShouldBe(written.Dropped);
        read.Indexes.ShouldBe(written.Indexes);
        read.Projections.ShouldBe(written.Projections);
        read.PlainPeers.ShouldBe(written.PlainPeers);
        (read with
        {
            Peers = written.Peers,
            Dropped = written.Dropped,
            Indexes = written.Indexes,
            Projections = written.Projections,
            PlainPeers = written.PlainPeers,
        }).ShouldBe(written);
    }

    static IEnumerable<uint> ChecksumsOf(IReadOnlyList<LogEntry> entries) =>
        entries.OfType<CommandEntry>().Select(e => e.Command.Checksum);
}
