using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Serves the readers of change feeds, on any node. A request waits here until there is something to send. The node
/// keeps nothing else for a reader, so one that stalls costs it no memory.
/// </summary>
internal sealed class FeedReaders(NodeContext context, ActiveNode node, PeerLinks peers, ActionDeclarations declared)
{
    /// <summary>The most replies to one request. Several save the reader a round trip for each.</summary>
    const int Window = 8;

    const int RowOverhead = 8;

    readonly List<(ChangesRequest Request, IActorRef Reader, TimeSpan Since)> _waiting = [];
    (Term Term, TimeSpan At) _notified;
    TimeSpan _followersWaitUntil = TimeSpan.MinValue;

    /// <summary>Whether a follower has recently reported readers, for whom a leader announces its commits.</summary>
    public bool AreWaitingAtFollowers => context.Monotonic < _followersWaitUntil;

    /// <summary>Whether a leader is active. A removed node still names one, and would keep its readers.</summary>
    bool HasLiveLeader => node.State.Role == RaftRole.Leader
        || (node.State.Leader is not null && !node.State.IsLeaderlessAt(context.Now.Monotonic));

    /// <summary>
    /// A suspect feed may lack a change, which a reader would then never see. One that precedes the node's history may
    /// have a change that the reader's history has not.
    /// </summary>
    bool MayServe => !node.Condition.IsSuspect && !context.Machine.Actions.PrecedesHistoryOf(node.State);

    public void OnRequest(ChangesRequest request, IActorRef reader)
    {
        _waiting.RemoveAll(old => old.Request.Reader == request.Reader && old.Reader.Equals(reader));
        NotifyLeader();
        if (TryAnswer(request, reader)) return;
        if (_waiting.Count < context.Settings.MaxPendingReads) _waiting.Add((request, reader, context.Now.Monotonic));
        else Reply(request, reader, ChangesOutcome.Unavailable);
    }

    // Long enough to survive a lost notice. If more are lost, a reader only waits for the next heartbeat.
    public void OnWaitingAtFollower() => _followersWaitUntil = context.Monotonic + (5 * FeedProtocol.LongestWait);

    public void OnChanged() => _waiting.RemoveAll(waiting => TryAnswer(waiting.Request, waiting.Reader));

    public void OnTick()
    {
        if (_waiting is not [var first, ..]) return;
        NotifyLeader();
        if (context.Now.Monotonic - first.Since < FeedProtocol.LongestWait) return;
        OnChanged();
        var isCurrent = HasLiveLeader && MayServe && node.State.Applied >= node.State.LeaderCommit;
        _waiting.RemoveAll(waiting => context.Now.Monotonic - waiting.Since >= FeedProtocol.LongestWait
            && Reply(waiting.Request, waiting.Reader, isCurrent ? ChangesOutcome.Read : ChangesOutcome.Unavailable));
    }

    public void Close() =>
        _waiting.RemoveAll(waiting => Reply(waiting.Request, waiting.Reader, ChangesOutcome.Unavailable));

    /// <summary>Has the leader announce its commits, which costs a round of messages for each lone write.</summary>
    public void NotifyLeader()
    {
        var (state, now) = (node.State, context.Now.Monotonic);
        if (state.Leader is not { } leader || leader == context.Id
            || (_notified.Term == state.Term && now - _notified.At < FeedProtocol.LongestWait)) return;
        _notified = (state.Term, now);
        context.Tell(peers.AddressOf(leader),
            new ReadersWaiting(context.Settings.ClusterId, context.Settings.GroupId));
    }

    bool TryAnswer(ChangesRequest request, IActorRef reader)
    {
        if (!MayServe) return false;
        var (view, after) = (context.Machine.Actions, request.After);
        var feed = view.Feeds.GetValueOrDefault(request.Feed);
        // A node that lags may be in an earlier history, and not yet know of the restore or forced recovery. One that
        // has applied an entry of its present term has passed its leader's first entry.
        var knowsHistory = view.History != 0 && HasLiveLeader
            && node.State.Log.Matches(new EntryId(node.State.Applied, node.State.Term));
        if (request.History != view.History)
        {
            if (!knowsHistory) return false;
            if (request.History != 0) return Reply(request, reader, ChangesOutcome.OtherHistory);
        }

        if (feed is null)
            return !declared.Feeds.ContainsKey(request.Feed) && Reply(request, reader, ChangesOutcome.UnknownFeed);
        if (after.CompareTo(feed.Trimmed) < 0) return Reply(request, reader, ChangesOutcome.Trimmed);

        List<byte[]> rows = [];
        var (bytes, replies, most) = (0, 1, context.Settings.AppendMaxBytes);
        foreach (var row in feed.Rows.Scan(after.KeyAfter))
        {
            if ((bytes += row.Bytes.Length + RowOverhead) > most)
            {
                if (rows.Count == 0) return Reply(request, reader, ChangesOutcome.TooLarge);
                if (replies++ == Window || (bytes = row.Bytes.Length + RowOverhead) > most) break;
                Send(hasMore: true);
                (after, rows) = (ActionOrdinal.Of(new Storage.Row(rows[^1]).Key), []);
            }

            rows.Add(row.Bytes);
        }

        if (rows.Count > 0) Send(hasMore: false);
        return rows.Count > 0;

        void Send(bool hasMore) => reader.Tell(new ChangesReply(context.Id, request.Reader, after, ChangesOutcome.Read)
            { History = view.History, Rows = rows, HasMore = hasMore }, context.Self);
    }

    bool Reply(ChangesRequest request, IActorRef reader, ChangesOutcome outcome)
    {
        context.Bundler.TellNow(reader, new ChangesReply(context.Id, request.Reader, request.After, outcome),
            context.Self);
        return true;
    }
}
