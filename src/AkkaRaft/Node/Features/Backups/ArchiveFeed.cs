using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// The node's side of the log archive: it gives a leader's committed entries to the archiver, and tells all members
/// how far they may compact.
/// </summary>
internal sealed class ArchiveFeed(NodeContext context, ActiveNode node, OwnRequests requests, PeerLinks peers)
    : INodeFeature
{
    /// <summary>The most that the archiver gets as its node steps down. The next leader archives the rest.</summary>
    const int MaxLastBytes = 32 * 1024 * 1024;

    // The archiver has one read in flight.
    ReadCommitted? _read, _answered;
    bool _isReady;

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is ReadCommitted read) OnRead(read);
        else if (message is ArchiveProgress progress) node.Step(new Archived(progress.Last));
        else if (message is SegmentStored stored) OnStored(stored.Last);
        else return false;
        return true;
    }

    // Not in the read's callback: the machine's history is known only after all features have seen the applied batch.
    public void AfterMessage()
    {
        if (!_isReady || _read is not { } read) return;
        var state = node.State;
        var first = state.Log.Base.Index.Next;
        // An older member would not know ArchiveProgress.
        var history = state.LastMoment.Format >= Formats.Archive ? context.Machine.Actions.History : 0;
        var entries = Committed(read.From, read.MaxBytes);
        _answered = read;
        var unarchived = LogIndex.Max(state.Archive.Last.Next, first);
        Answer(new CommittedPage(state.Term, history, first, state.CommitIndex, state.Obsolete, entries)
        {
            Before = state.Snapshot?.Last == state.Log.Base ? state.Snapshot.Meta : null,
            UnarchivedSince = state.Archive.Last > LogIndex.Zero && unarchived <= state.CommitIndex
                ? state.Log[unarchived].Time
                : null,
        });
    }

    public void OnLeadershipLost(string why)
    {
        _answered?.OnStepDown?.Invoke(Committed(_answered.From, MaxLastBytes));
        _answered = null;
        Answer(null);
    }

    IReadOnlyList<LogEntry> Committed(LogIndex from, int maxBytes) => from <= node.State.Log.Base.Index ? []
        : node.State.Log.Slice(from, node.State.CommitIndex, int.MaxValue, maxBytes);

    void OnRead(ReadCommitted read)
    {
        Answer(null);
        (_read, _isReady) = (read, !read.IsLinearizable);
        if (node.State.Role != RaftRole.Leader) Answer(null);
        else if (read.IsLinearizable) requests.Read(outcome => OnConfirmed(read, outcome));
    }

    void OnConfirmed(ReadCommitted read, Effect outcome)
    {
        if (!ReferenceEquals(read, _read)) return;
        if (outcome is ReadReady) _isReady = true;
        else Answer(null);
    }

    void OnStored(LogIndex last)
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
