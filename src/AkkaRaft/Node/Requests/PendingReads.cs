using Akka.Actor;
using Akka.Event;
using AkkaRaft.Collections;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Tracks queries from admission to reply. A query runs when the core has confirmed its read, and its connection has
/// memory for the answer (<see cref="ClientConnections"/>). Confirmed reads survive a loss of leadership.
/// </summary>
internal sealed class PendingReads(NodeContext context, ActiveNode node, ClientReplies replies,
    ClientConnections connections, BuildHandover handover, HandlerStops stops, QueryScheduler scheduler,
    LongQueryScheduler longQueries, WatchedQueries watches)
{
    readonly ReadBatch _batch = new();
    readonly SequenceMap<PendingRequest> _pending = replies.NewBacklog();
    readonly Throttle _reprobes = new(ClientConnections.ReprobeAfter);

    readonly List<LoadShedder> _busyShedders = [];
    bool _mayResume;
    int _pauses = stops.Pauses;

    public int Count => _pending.Count;

    /// <inheritdoc cref="LongQueryScheduler.Problem" />
    public string? Problem => longQueries.Problem;

    public int BatchCount => _batch.Count;

    // Separate, so that a client that is slow to read its answers does not pass for an overload of the node.
    LoadShedder OfDelayed => field ??= new LoadShedder(RefuseLate);

    public void Add(PendingRequest query)
    {
        _pending.Set(query.Id, query);
        _batch.Add(query.Id, query.Options!);
        if (query.Options is { AnyNode: true, IsDirect: false }) replies.Batches.Retried.Add(query);
    }

    /// <summary>The shedder of the queue that a query of this type would join.</summary>
    public LoadShedder ShedderOf(RequestType type, bool isDelayed) =>
        isDelayed ? OfDelayed : type.Shedder ??= new LoadShedder(RefuseLate);

    /// <summary>Refuses the queries that are too late, and gives the state machine its next batch.</summary>
    public void Advance()
    {
        if (_pending.Count + _busyShedders.Count == 0) return;
        var now = context.Monotonic;
        foreach (var shedder in _busyShedders) shedder.Shed(now);
        _busyShedders.RemoveAll(shedder => shedder.IsIdle);
        Dispatch(now);
    }

    /// <summary>Removes the direct queries that are chosen. The caller must reply to them.</summary>
    public List<PendingRequest> TakeDirect(Func<PendingRequest, bool> isChosen)
    {
        List<PendingRequest> taken = [.. _pending.Values.Where(query => query.Options!.IsDirect && isChosen(query))];
        foreach (var query in taken)
        {
            query.HasFailed = true;
            Remove(query);
        }

        return taken;
    }

    /// <summary>Drops the client's canceled queries that wait. Those that run are stopped at the next tick.</summary>
    public void Cancel(IActorRef client, IReadOnlyList<long> requestIds)
    {
        watches.Cancel(client, requestIds);
        HashSet<long> ids = [.. requestIds];
        foreach (var query in _pending.Values.Where(query => ids.Contains(query.RequestId)).ToList())
        {
            if (!query.Client.Equals(client)) continue;
            query.IsCanceled = true;
            if (!query.TryWithdraw()) continue;
            (query.HasFailed, _mayResume) = (true, true);
            Remove(query);
            replies.Batches.Forget(client, query.RequestId);
        }
    }

    /// <summary>Fails the query in which the state machine of this leader is stuck, if it is one.</summary>
    public void FailRunning(TimeSpan stalledFor)
    {
        if (context.Machine.Activity is not { Work: MachineWork.Query } running) return;
        OnAnswered(new QueryAnswered(running.Number, node.State.Applied, null,
            $"The query failed: {running} has blocked the leader, node {context.Id}, for {Phrase.Time(stalledFor)}. "
            + "Nothing was changed. Make the query do less, or raise "
            + $"{context.Settings.PathOf(SettingKeys.StallTimeout)}."));
    }

    public IReadOnlyList<Input> TakeBatch() => _batch.Take();

    /// <summary>A client has answered a probe, and so has received the answers before it.</summary>
    public void OnAcknowledged(string probe)
    {
        connections.OnAcknowledged(probe, context.Monotonic);
        _mayResume = true;
    }

    public void OnDisconnected(Address client)
    {
        Abandon(connections.OnDisconnected(client), null);
        _mayResume = true;
    }

    public void OnAnswered(QueriesAnswered batch)
    {
        var now = context.Monotonic;
        if (batch.IsLong)
        {
            // The run may have failed only because a snapshot has closed its file since the last tick.
            CancelLongQueries(now);
            longQueries.OnAnswered(batch.Answers[0].ReadId);
        }
        else scheduler.OnAnswered(batch, now);

        if (batch.Warning is { } warning) context.Log.Warning("node {0}: {1}", context.Id, warning);
        if (batch.Answers is [var first, ..] && _pending.Find(first.ReadId) is { } query)
            query.Cost?.OnAnswered(query.BeganAt, now);
        foreach (var answer in batch.Answers) OnAnswered(answer);
    }

    public void OnAnswered(QueryAnswered answered)
    {
        _mayResume = true;
        if (!_pending.Remove(answered.ReadId, out var query)) return;
        connections.Release(connections.Of(query.Client));
        if (node.Condition.IsSuspect && !query.Options!.AcceptsAnyState)
            replies.Redirect(query, Redirection.SuspectState, $"The state of node {context.Id} may lack acknowledged "
                + "writes. The query was not answered. Ask another node; akkaraft explain says what is wrong.");
        else if (answered.IsInStandby)
            replies.Redirect(query, node.State.Role == RaftRole.Leader && !query.Options!.AnyNode
                ? Redirection.AllInStandby : Redirection.Standby, answered.Error!);
        else if (answered.Gap is { } gap) OnGap(query, gap, answered.Error!);
        else if (answered.IsInterrupted && query.Options is { IsDirect: true } or { IsWatched: true })
            replies.Refuse(query, RequestRefusal.NotLeader);
        else if (answered.Shared is { } shared)
            replies.Batches.Add(query.Client,
                new ClientReply(query.RequestId, ClientOutcome.Ok, answered.Index, null, null) { Shared = shared });
        else if (answered.IsTooLarge)
            replies.Fail(query, ClientOutcome.ResultUnavailable, answered.Error!, answered.Index);
        else if (answered.IsRefusal)
            replies.Fail(query, new ClientReply(query.RequestId, ClientOutcome.QueryFailed, answered.Index, null,
                answered.Error) { IsRefusal = true, RefusalData = answered.RefusalData });
        else if (answered.Error is { } error) replies.Fail(query, ClientOutcome.QueryFailed, error);
        else
            replies.Succeed(query, answered.Index, answered.Value,
                answered.Reads is { } reads ? watches.Keep(query, reads, answered.Index) : 0);
    }

    /// <summary>Runs the delayed queries that have memory now. Call it after sending replies, which use some.</summary>
    /// <returns>Whether the next batch may have grown.</returns>
    public bool ResumeDelayed()
    {
        if (!_mayResume) return false;
        _mayResume = false;
        if (connections.Delayed == 0) return false;
        var now = context.Monotonic;
        foreach (var run in connections.TakeReady())
        {
            var query = _pending.Find(run.ReadId)!;
            query.HasReservation = true;
            if (query.Options!.MaxStaleness is null)
            {
                Schedule(run, now);
                continue;
            }

            // The state may have become too stale meanwhile, so the core checks it again.
            _batch.Add(query.Id, query.Options);
        }

        Dispatch(now);
        return true;
    }

    public void OnTick()
    {
        var now = context.Now.Monotonic;
        _mayResume = true;
        FailNewlyPaused();
        replies.Lent.Expire();
        scheduler.RemoveWithdrawn();
        CancelLongQueries(now);
        while (connections.TakeSilent(now) is var (connection, queries))
        {
            var seconds = ClientConnections.SilenceTimeout.TotalSeconds;
            context.Log.Warning(
                "node {0}: the client at {1} has acknowledged no answer for {2} s; {3} of its queries are dropped",
                context.Id, connection.Address, seconds, queries.Count);
            Abandon(queries,
                $"Node {context.Id} has not answered, because this client has acknowledged none of its answers for "
                + $"{seconds} s.");
        }

        if (!_reprobes.TryPass(now)) return;
        foreach (var (client, probe) in connections.Reprobe(now)) context.Bundler.TellNow(client, probe, context.Self);
        connections.RemoveIdle();
    }

    public void Close()
    {
        longQueries.CancelAll();
        replies.RefuseAll(_pending);
    }

    void CancelLongQueries(TimeSpan now)
    {
        while (longQueries.CancelNext(now) is { } failure) OnAnswered(failure);
    }

    // Another node's build may read the row.
    void OnGap(PendingRequest query, BuildGap gap, string error)
    {
        if (gap.AwaitsIndex) replies.Postpone(query, gap.Cause!.Message);
        else if (query.Options!.AnyNode) replies.Redirect(query, Redirection.UnreadableRow, error);
        else if (!handover.TryDefer(gap, () => replies.Redirect(query, Redirection.OtherBuild, error)))
            replies.Fail(query, ClientOutcome.QueryFailed, error);
    }

    public void OnReady(long id)
    {
        if (_pending.Find(id) is not { } query || FailsWhilePaused(query)) return;
        var run = new RunQuery(id, query.Options!.Inspects
            ? Inspection.Of((Serialization.Proto.Inspection)query.Decoded.Value, node.State)
            : query.Decoded.Value, query)
        {
            // A watch compares the bytes of its answers, and gives each reader a copy.
            MayShare = query.Options is { IsDirect: true, IsWatched: false },
            IsWatched = query.Options.IsWatched,
        };
        if (run.IsWatched) watches.OnQuery();
        var now = node.State.Now.Monotonic;
        if (!query.HasReservation)
        {
            query.HasReservation = connections.ReserveOrDelay(connections.Of(query.Client), run);
            var shedder = ShedderOf(query.Type!, isDelayed: !query.HasReservation);
            if (shedder.IsIdle) _busyShedders.Add(shedder);
            shedder.Add(query, now);
        }

        if (query.HasReservation) Schedule(run, now);
    }

    void FailNewlyPaused()
    {
        if (_pauses == stops.Pauses) return;
        _pauses = stops.Pauses;
        foreach (var query in _pending.Values.ToList()) FailsWhilePaused(query);
    }

    bool FailsWhilePaused(PendingRequest query)
    {
        if (!stops.IsPaused(query.Decoded.Value.GetType()) || !query.TryWithdraw()) return false;
        Remove(query);
        // The stopped runs may be those of other callers, so a watch waits for the end of the pause.
        replies.Fail(query, query.Options!.IsWatched ? ClientOutcome.Overloaded : ClientOutcome.QueryFailed,
            $"The query {query.Decoded.Value.GetType()} failed. {WithheldRuns.WhyPaused} Nothing was changed.");
        return true;
    }

    void Schedule(RunQuery run, TimeSpan now)
    {
        if (!longQueries.TryAdd(run)) scheduler.Add(run, now);
    }

    void Dispatch(TimeSpan now)
    {
        scheduler.Dispatch(now);
        longQueries.Dispatch(now);
    }

    void RefuseLate(PendingRequest query)
    {
        if (!Remove(query)) return;
        _mayResume = true;
        replies.RefuseLate(query, context.Monotonic);
    }

    bool Remove(PendingRequest query)
    {
        if (!_pending.Remove(query.Id)) return false;
        if (query.HasReservation) connections.Release(connections.Of(query.Client));
        return true;
    }

    public void OnRefused(ReadRefused refused)
    {
        if (_pending.Find(refused.ReadId) is not { } query) return;
        if (refused.Reason == RequestRefusal.NotLeader && node.WasTransferring)
        {
            // It waits here until the next leader is known.
            _batch.Add(query.Id, query.Options!);
            return;
        }

        Remove(query);
        if (refused.Reason is RequestRefusal.NotLeader or RequestRefusal.Overloaded)
        {
            replies.Refuse(query, refused.Reason);
            return;
        }

        var (reason, why) = refused.Reason switch
        {
            RequestRefusal.NotApplied => (Redirection.Lagging,
                $"has applied the log up to index {refused.Applied}, and did not reach the query's index in time"),
            RequestRefusal.TooStale => (Redirection.Lagging,
                $"has applied the log up to index {refused.Applied}, and could not confirm with a leader in time that "
                + "this is as recent as the query requires"),
            _ => (Redirection.NoLeader, "has heard no leader for an election timeout"),
        };
        replies.Redirect(query, reason,
            $"Node {context.Id} {why}. The query was not answered. Ask again, or another node.", refused.Applied);
    }

    /// <summary>Queries change nothing, so the client may retry them. Without a reason, no reply is sent.</summary>
    void Abandon(IReadOnlyList<RunQuery> queries, string? why)
    {
        for (var i = 0; i < queries.Count; i++)
        {
            if (!_pending.Remove(queries[i].ReadId, out var query)) continue;
            query.HasFailed = true;
            if (why is null) replies.Batches.Forget(query.Client, query.RequestId);
            else replies.Batches.AddOrDrop(query.Client,
                new ClientReply(query.RequestId, ClientOutcome.Unknown, LogIndex.Zero, null, i == 0 ? why : null));
        }
    }
}
