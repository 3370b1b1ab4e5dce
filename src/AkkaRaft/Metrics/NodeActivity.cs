using AkkaRaft.Events;

namespace AkkaRaft.Metrics;

/// <summary>
/// A node's activity log: recent events and counts of commands, in bounded memory. It outlives the node's actor.
/// </summary>
internal sealed class NodeActivity
{
    const int MaxEvents = 100;
    const int MaxTextLength = 400;

    // The whole log is sent in one reply, which must fit the smallest allowed Akka.Remote frame.
    const int MaxTextBytes = 16 * 1024;

    static readonly TimeSpan Together = TimeSpan.FromSeconds(1);

    readonly List<RaftHappening> _events = [];

    // Events that have repeated, such as failed campaigns. The key is RaftHappening.Number.
    readonly Dictionary<long, (string Text, DateTimeOffset Since, int Times)> _repeated = [];

    readonly LatencyHistogram _commitTimes = new();
    readonly long[] _ended = new long[(int)Enum.GetValues<ClientOutcome>().Max() + 1];
    readonly (long Number, DateTimeOffset Since, long Before, long Told)[] _reported;

    Instant? _started;
    long _lastNumber;
    int _textBytes;
    long _committed;

    public NodeActivity() => _reported = new (long, DateTimeOffset, long, long)[_ended.Length];

    public void Started(Instant now) => _started ??= now;

    public void Committed(int commands, TimeSpan took)
    {
        _committed += commands;
        _commitTimes.Add(took, commands);
    }

    /// <summary>Counts commands that did not succeed. <see cref="FlushOutcomes"/> makes events of them.</summary>
    public void Ended(ClientOutcome outcome, int commands) => _ended[(int)outcome] += commands;

    public void Note(RaftEvent @event)
    {
        if (EventText.Of(@event) is not var (kind, text)) return;
        text = Truncated(text);
        var position = _events.FindLastIndex(entry => entry.Kind == kind);
        if (position >= 0 && TextOf(_events[position]) == text) Repeat(position, @event.At);
        else Add(new RaftHappening(0, @event.At, kind, text)
        {
            Leader = (@event as LeaderChanged)?.Leader,
            Term = (@event as LeaderChanged)?.Term,
            MembersSince = (@event as ConfigurationChanged)?.Configuration.Index,
        });
    }

    /// <summary>Adds one event for all commands with the same outcome within a second.</summary>
    public void FlushOutcomes(DateTimeOffset now)
    {
        for (var outcome = 0; outcome < _ended.Length; outcome++)
        {
            ref var told = ref _reported[outcome];
            if (_ended[outcome] == told.Told) continue;
            var position = now - told.Since < Together
                ? _events.FindLastIndex(entry => entry.Number == _reported[outcome].Number)
                : -1;
            if (position < 0) told = (_lastNumber + 1, now, told.Told, 0);
            told.Told = _ended[outcome];
            var text = EventText.Of((ClientOutcome)outcome, told.Told - told.Before);
            if (position < 0) Add(new RaftHappening(0, now, RaftHappeningKind.Request, text));
            else Replace(position, text);
        }
    }

    public RaftActivity Report(NodeId node, Instant now)
    {
        FlushOutcomes(now.Utc);
        var started = _started ?? now;
        return new RaftActivity(node, InMilliseconds(started.Utc), now.Monotonic - started.Monotonic)
        {
            Happenings = [.. _events],
            Traffic = new RaftTraffic
            {
                Committed = _committed,
                Refused = _ended.Sum() - _ended[(int)ClientOutcome.Unknown],
                Unknown = _ended[(int)ClientOutcome.Unknown],
                CommitTimes = _commitTimes.All,
            },
        };
    }

    /// <summary>Adds an event under the next number, and evicts others if the log is full.</summary>
    void Add(RaftHappening entry)
    {
        _events.Add(entry with { Number = ++_lastNumber, At = InMilliseconds(entry.At) });
        _textBytes += Encoding.UTF8.GetByteCount(entry.Text);
        while (_events.Count > MaxEvents || _textBytes > MaxTextBytes) Evict();
    }

    string TextOf(RaftHappening entry) =>
        _repeated.TryGetValue(entry.Number, out var repeated) ? repeated.Text : entry.Text;

    void Repeat(int position, DateTimeOffset at)
    {
        var entry = _events[position];
        var (text, since, times) = _repeated.GetValueOrDefault(entry.Number, (entry.Text, entry.At, 1));
        _repeated[entry.Number] = (text, since, ++times);
        Replace(position, string.Create(CultureInfo.InvariantCulture,
            $"{text} This has happened {times} times since {since.UtcDateTime:HH:mm:ss} UTC."));
        // Move the repeated event to the end: it is now the newest.
        entry = _events[position] with { At = InMilliseconds(at) };
        _events.RemoveAt(position);
        _events.Add(entry);
    }

    static string Truncated(string text) =>
        text.Length > MaxTextLength ? string.Concat(text.AsSpan(0, MaxTextLength), " ...") : text;

    // Evicts an event of the most frequent kind, so that a flood of one kind does not displace the others.
    void Evict()
    {
        var most = _events.CountBy(entry => entry.Kind).MaxBy(kind => kind.Value).Key;
        var position = _events.FindIndex(entry => entry.Kind == most);
        _textBytes -= Encoding.UTF8.GetByteCount(_events[position].Text);
        _repeated.Remove(_events[position].Number);
        _events.RemoveAt(position);
    }

    void Replace(int position, string text)
    {
        _textBytes += Encoding.UTF8.GetByteCount(text) - Encoding.UTF8.GetByteCount(_events[position].Text);
        _events[position] = _events[position] with { Text = text };
    }

    static DateTimeOffset InMilliseconds(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());
}
