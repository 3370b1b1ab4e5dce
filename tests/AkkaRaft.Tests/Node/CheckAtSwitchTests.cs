namespace AkkaRaft.Tests.Node;

/// <summary>
/// A state check that begins while the switch to transactions is in the log. It hashes stored bytes, and a replay
/// hashes decoded values, so the two digests of one state differ.
/// </summary>
public sealed class CheckAtSwitchTests : NodeTestKit
{
    static readonly ComparableState State = new(Contracts: 7, 1, [new ComparedRow("rows", default, () => null)]);

    public CheckAtSwitchTests(ITestOutputHelper output) : base(output) =>
        Declared = Declared with { TablesSince = 1, TransactionsSince = 2, Version = 2 };

    [Fact]
    public void Its_digest_is_not_stored()
    {
        var node = StartLeader(Settings(1));
        CommitNoOp();
        Advance(25);
        var agreement = ExpectAppend();
        Client.Send(node, new VerifyRequest(Cluster, GroupName, 1));

        Commit(agreement);
        Commit(Evaluate());

        var ended = Evaluate().Entries.ShouldHaveSingleItem().ShouldBeOfType<NoteEntry>().Note;
        ended.ShouldBeOfType<CheckEnded>().Digest.ShouldBeNull();
    }

    [Fact]
    public async Task A_stored_one_does_not_stop_a_replay()
    {
        var check = new NoteEntry(new EntryId(new LogIndex(1), new Term(1)), Entries.Epoch, CheckBegun.Instance);
        var ended = new NoteEntry(new EntryId(new LogIndex(2), new Term(1)), Entries.Epoch,
            new CheckEnded(new RaftStateCheckStatus(check.Index, check.Index, null))
                { Digest = new StateDigest(State.Contracts, State.Count, Hash: 1, Build: 0) });
        var node = StartNode(Settings(3));
        OpenChildren();
        Recover(Settings(3), term: 1, check, ended);
        Group.ExpectMsg<NodeIsReady>();
        node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(1), 1, ended.Id, [], ended.Index)));
        Machine.ExpectMsg<ApplyEntries>();

        Machine.Send(Child("machine"), AppliedUpTo(check.Id));

        var progress = new TellProgress(new TaskCompletionSource<NodeProgress>());
        node.Tell(progress);
        (await progress.Answer.Task).Status.AppliedIndex.ShouldBe(check.Index);
    }

    static EntriesApplied AppliedUpTo(EntryId last) => new(last.Index, [])
    {
        IsTransactional = true,
        Agreed = Capabilities.None with { Version = 2, IsTransactional = true },
        Output = new ApplyOutput(new CommandReport(new RecentWrites()))
            { LastRun = last.Index, Captured = new CapturedState(last, State, null) },
    };

    AppendToLog Evaluate()
    {
        var batch = Machine.ExpectMsg<EvaluateBatch>();
        var evaluated = new BatchEvaluated(batch.Basis);
        evaluated.Entries.AddRange(batch.Candidates.Select(candidate => candidate.Proposal));
        Machine.Send(Child("machine"), evaluated);
        return ExpectAppend();
    }

    void Commit(AppendToLog write)
    {
        var last = write.Entries[^1].Id;
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(write.WriteId, last)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.Send(Child("machine"), AppliedUpTo(last));
    }
}
