using System.Diagnostics;

namespace AkkaRaft.Metrics;

/// <summary>A command at its leader, with the spans that show where its time goes.</summary>
internal sealed class TracedCommand(Activity leader)
{
    /// <summary>The span from the command's arrival to the answer.</summary>
    public Activity Leader { get; } = leader;

    public LogIndex Index { get; set; }

    /// <summary>The span from the append until the leader's own disk has the command.</summary>
    public Activity? Journal { get; set; }

    /// <summary>The span from the append until a majority has the command.</summary>
    public Activity? Commit { get; set; }

    /// <summary>The span from the commit until the state machine has answered.</summary>
    public Activity? Apply { get; set; }
}

/// <summary>
/// The commands of traced clients at one node. Its thread calls the methods. A trace is never in the log, so other
/// nodes record no spans for it.
/// </summary>
internal sealed class TracedCommands(RaftSettings settings, Func<Instant> now)
{
    readonly Queue<TracedCommand> _unstored = [];
    readonly Queue<TracedCommand> _uncommitted = [];

    /// <summary>Starts a command's leader span; null if the client or this process records no traces.</summary>
    public TracedCommand? Arrived(ActivityContext client)
    {
        if (client == default || !RaftSpans.HasListeners) return null;
        if (RaftSpans.Begin("akkaraft.leader", ActivityKind.Server, client, now().Utc) is not { } leader) return null;
        leader.SetTag("akkaraft.cluster", settings.ClusterId.Value);
        leader.SetTag("akkaraft.group", settings.GroupId.Value);
        leader.SetTag("akkaraft.node", settings.NodeId.Value);
        return new TracedCommand(leader);
    }

    public void Appended(TracedCommand command, LogIndex at)
    {
        var time = now().Utc;
        command.Index = at;
        command.Journal = Part("akkaraft.journal", command, time);
        command.Commit = Part("akkaraft.commit", command, time);
        _unstored.Enqueue(command);
        _uncommitted.Enqueue(command);
    }

    public void Stored(LogIndex upTo)
    {
        while (_unstored.TryPeek(out var command) && command.Index <= upTo)
            End(_unstored.Dequeue().Journal, now().Utc);
    }

    public void Committed(LogIndex upTo)
    {
        while (_uncommitted.TryPeek(out var command) && command.Index <= upTo)
        {
            _uncommitted.Dequeue();
            if (command.Leader.IsStopped) continue;
            var time = now().Utc;
            End(command.Commit, time);
            command.Apply = Part("akkaraft.apply", command, time);
        }
    }

    /// <summary>Stops following the appended commands, which the next leader may truncate.</summary>
    public void LeadershipLost()
    {
        foreach (var command in _unstored) End(command.Journal, now().Utc);
        _unstored.Clear();
        _uncommitted.Clear();
    }

    public void Answered(TracedCommand command, ClientOutcome outcome, CommandFailure? failure = null)
    {
        var time = now().Utc;
        End(command.Commit, time);
        End(command.Apply, time);
        // A duplicate key has the data of a refusal too.
        var isRefusal = failure?.Refusal is not null || failure?.Type == RequestRefusedException.TypeName;
        command.Leader.SetTag("akkaraft.outcome", isRefusal ? "refused" : NodeMetrics.NameOf(outcome));
        if (outcome != ClientOutcome.Ok && !isRefusal) command.Leader.SetStatus(ActivityStatusCode.Error);
        RaftSpans.End(command.Leader, time);
    }

    static Activity? Part(string name, TracedCommand of, DateTimeOffset at) =>
        RaftSpans.Begin(name, ActivityKind.Internal, of.Leader.Context, at);

    static void End(Activity? span, DateTimeOffset at)
    {
        if (span is not null) RaftSpans.End(span, at);
    }
}
