namespace AkkaRaft.Node;

/// <summary>
/// The node's side of the log archive: it gives a leader's committed entries to the archiver, and tells all members
/// how far they may compact.
/// </summary>
internal sealed class ArchiveFeed(NodeContext context, ActiveNode node, OwnRequests requests, PeerLinks peers)
{
    /// <summary>The most that the archiver gets as its node steps down. The next leader archives the rest.</summary>
    const int MaxLastBytes = 32 * 1024 * 1024;

    // The archiver has one read in flight.
    ReadCommitted? _read;
    bool _isReady;
    Action<ulong, IReadOnlyList<LogEntry>>? _onStepDown;
    (ulong History, LogIndex Applied) _settled;

    public void OnProgress(LogIndex archived) => node.Step(new Archived(archived));

    // Not in the read's callback: the machine's history is known only after all parts have seen the applied batch.
    public void Advance()
    {
        if (_onStepDown is null) return;
        var state = node.State;
        var history = context.Machine.Actions.History;
        _settled = (context.Machine.Actions.PrecedesHistoryOf(state) ? 0 : history, state.Applied);
        if (!_isReady || _read is not { } read) return;
        var first = state.Log.Base.Index.Next;
        var entries = read.From < first ? []
            : state.Log.Slice(read.From, state.CommitIndex, int.MaxValue, read.MaxBytes);
        var unarchived = LogIndex.Max(state.Archive.Last.Next, first);
        Answer(new CommittedPage(state.Term, history, first, state.CommitIndex, state.Obsolete, entries)
        {
            Before = state.Snapshot?.Last == state.Log.Base ? state.Snapshot.Meta : null,
            UnarchivedSince = state.Archive.Last > LogIndex.Zero && unarchived <= state.CommitIndex
                ? state.Log[unarchived].Time
                : null,
        });
    }

    public void OnLeadershipLost()
    {
        var log = node.State.Log;
        var from = LogIndex.Max(node.State.Archive.Last, log.Base.Index.Next);
        if (_settled.History != 0 && from < _settled.Applied)
            _onStepDown!(_settled.History, log.Slice(from, _settled.Applied, int.MaxValue, MaxLastBytes));
        Answer(null);
    }

    public void OnRead(ReadCommitted read)
    {
        Answer(null);
        (_read, _isReady, _onStepDown) = (read, !read.IsLinearizable, read.OnStepDown);
        if (node.State.Role != RaftRole.Leader) Answer(null);
        else if (read.IsLinearizable) requests.Read(outcome => OnConfirmed(read, outcome));
    }

    void OnConfirmed(ReadCommitted read, Effect outcome)
    {
        if (!ReferenceEquals(read, _read)) return;
        if (outcome is ReadReady) _isReady = true;
        else Answer(null);
    }

    public void OnStored(LogIndex last)
    {
        node.Step(new Archived(last));
        var progress = new ArchiveProgress(context.Settings.ClusterId, context.Settings.GroupId, last);
        foreach (var member in node.State.Configuration.Members.Where(member => member.Id != context.Id))
            context.Tell(peers.AddressOf(member.Id), progress);
    }

    void Answer(CommittedPage? page)
    {
        _read?.Answer.TrySetResult(page);
        _read = null;
    }
}
