using AkkaRaft.Events;

namespace AkkaRaft.Metrics;

/// <summary>
/// Remembers what a node did, in bounded memory, for whoever looks later. It outlives the node's actor.
/// </summary>
internal sealed class NodeActivity
{
    const int MaxEvents = 100;
    const int MaxTextLength = 400;

    // With all else, the answer must fit into the smallest frame.
    const int MaxTextBytes = 16 * 1024;

    static readonly TimeSpan Together = TimeSpan.FromSeconds(1);

    readonly List<RaftHappening> _events = [];

    // By the number of what goes on and on, such as a node that nobody votes for.
    readonly Dictionary<long, (string Text, DateTimeOffset Since, int Times)> _repeated = [];

    readonly TimeSteps _commitTimes = new();
    readonly long[] _ended = new long[(int)Enum.GetValues<ClientOutcome>().Max() + 1];
    readonly (long Number, DateTimeOffset Since, long Before, long Told)[] _told;

    Instant? _started;
    long _lastNumber;
    int _textBytes;
    long _committed;

    public NodeActivity() => _told = new (long, DateTimeOffset, long, long)[_ended.Length];

    public void Started(Instant now) => _started ??= now;

    public void Committed(int commands, TimeSpan took)
    {
        _committed += commands;
        _commitTimes.Add(took, commands);
    }

    /// <summary>Commands that ended otherwise. <see cref="Gather"/> makes events of them.</summary>
    public void Ended(ClientOutcome outcome, int commands) => _ended[(int)outcome] += commands;

    public void Note(RaftEvent happened)
    {
        if (EventText.Of(happened) is not var (kind, text)) return;
        text = Cut(text);
        var place = _events.FindLastIndex(happening => happening.Kind == kind);
        if (place >= 0 && TextOf(_events[place]) == text) Repeat(place, happened.At);
        else Add(new RaftHappening(0, happened.At, kind, text)
        {
            Leader = (happened as LeaderChanged)?.Leader,
            Term = (happened as LeaderChanged)?.Term,
            MembersSince = (happened as ConfigurationChanged)?.Configuration.Index,
        });
    }

    /// <summary>One event for all commands that ended alike within a second.</summary>
    public void Gather(DateTimeOffset now)
    {
        for (var outcome = 0; outcome < _ended.Length; outcome++)
        {
            ref var told = ref _told[outcome];
            if (_ended[outcome] == told.Told) continue;
            var place = now - told.Since < Together
                ? _events.FindLastIndex(happening => happening.Number == _told[outcome].Number)
                : -1;
            if (place < 0) told = (_lastNumber + 1, now, told.Told, 0);
            told.Told = _ended[outcome];
            var text = EventText.Of((ClientOutcome)outcome, told.Told - told.Before);
            if (place < 0) Add(new RaftHappening(0, now, RaftHappeningKind.Request, text));
            else Replace(place, text);
        }
    }

    public RaftActivity Report(NodeId node, Instant now)
    {
        Gather(now.Utc);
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

    /// <summary>Gives it the next number.</summary>
    void Add(RaftHappening happening)
    {
        _events.Add(happening with { Number = ++_lastNumber, At = InMilliseconds(happening.At) });
        _textBytes += Encoding.UTF8.GetByteCount(happening.Text);
        while (_events.Count > MaxEvents || _textBytes > MaxTextBytes) Forget();
    }

    string TextOf(RaftHappening happening) =>
        _repeated.TryGetValue(happening.Number, out var repeated) ? repeated.Text : happening.Text;

    void Repeat(int place, DateTimeOffset at)
    {
        var happening = _events[place];
        var (text, since, times) = _repeated.GetValueOrDefault(happening.Number, (happening.Text, happening.At, 1));
        _repeated[happening.Number] = (text, since, ++times);
        Replace(place, string.Create(CultureInfo.InvariantCulture,
            $"{text} This has happened {times} times since {since.UtcDateTime:HH:mm:ss} UTC."));
        // It is the newest now.
        happening = _events[place] with { At = InMilliseconds(at) };
        _events.RemoveAt(place);
        _events.Add(happening);
    }

    static string Cut(string text) =>
        text.Length > MaxTextLength ? string.Concat(text.AsSpan(0, MaxTextLength), " ...") : text;

    // So a flood of one kind leaves the few others.
    void Forget()
    {
        var most = _events.CountBy(happening => happening.Kind).MaxBy(kind => kind.Value).Key;
        var place = _events.FindIndex(happening => happening.Kind == most);
        _textBytes -= Encoding.UTF8.GetByteCount(_events[place].Text);
        _repeated.Remove(_events[place].Number);
        _events.RemoveAt(place);
    }

    void Replace(int place, string text)
    {
        _textBytes += Encoding.UTF8.GetByteCount(text) - Encoding.UTF8.GetByteCount(_events[place].Text);
        _events[place] = _events[place] with { Text = text };
    }

    static DateTimeOffset InMilliseconds(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());
}
