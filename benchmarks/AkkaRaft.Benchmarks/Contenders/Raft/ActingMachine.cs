namespace AkkaRaft.Benchmarks.Contenders.Raft;

/// <summary>Sets timers with consecutive numbers, each a step later than the one before.</summary>
internal sealed record SetTimers(int First, int Count, TimeSpan Delay, TimeSpan Step);

internal sealed record TimerRings(DateTimeOffset Due);

/// <summary>Whether writes are published to the feed.</summary>
internal sealed record PublishWrites(bool IsOn);

/// <summary>How late each timer's handler ran on the node that is asked, in milliseconds.</summary>
internal sealed record GetLateness : IRaftQuery<double[]>;

internal sealed record GetPosition : IRaftQuery<ChangePosition>;

/// <summary><see cref="TableMachine"/> with timers and a feed, which the benchmark turns on.</summary>
internal sealed class ActingMachine : TableStateMachine
{
    public const string Name = "acting";

    // A measurement of this process, which is not state.
    readonly List<double> _lateness = [];
    bool _publishes;

    public ActingMachine()
    {
        var values = Table<int, StoredBytes>("values");
        var writes = ChangeFeed<PutValue>("writes");
        Command<PutValue>(put =>
        {
            values[put.Key] = new StoredBytes(put.Value);
            if (_publishes) writes.Publish(put);
        });
        Command<PublishWrites>(publish => { _publishes = publish.IsOn; });
        Command<SetTimers>(set =>
        {
            for (var i = 0; i < set.Count; i++)
            {
                var delay = set.Delay + (i * set.Step);
                After(delay, $"timer {set.First + i}", new TimerRings(Entry.Time + delay));
            }
        });
        Command<TimerRings>(rings => _lateness.Add((DateTimeOffset.UtcNow - rings.Due).TotalMilliseconds));
        Query((GetPosition _) => FeedPosition);
        Query((GetLateness _) => _lateness.ToArray());
        Query<GetValue, StoredBytes>(get => values.GetValueOrDefault(get.Key) ?? new StoredBytes(default));
    }
}
