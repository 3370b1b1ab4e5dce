using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// Which nodes of this process rest, and what the other processes say of theirs (<see cref="Resting"/>). The nodes and
/// <see cref="PulseActor"/> use it from several threads. It reads no clock.
/// </summary>
internal sealed class PulseBook(string address, ulong start)
{
    /// <summary>So often a resting node looks at what needs no precise time.</summary>
    public static readonly TimeSpan RestingTick = TimeSpan.FromSeconds(1);

    static readonly TimeSpan AfterPause = TimeSpan.FromSeconds(1);
    static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(1);

    readonly Lock _changing = new();
    readonly SortedDictionary<string, PulseLink> _links = new(StringComparer.Ordinal);
    readonly List<Sleeper> _sleepers = [];
    readonly Pauses _pauses = new(AfterPause);

    TimeSpan _ranUntil;

    /// <summary>Between two pulses: the shortest heartbeat interval of the nodes.</summary>
    public TimeSpan Interval { get; private set; } = RestingTick;

    /// <summary>After <paramref name="patience"/> without a pulse the node gets a tick.</summary>
    public Sleeper Enter(IActorRef node, ulong incarnation, TimeSpan interval, TimeSpan patience)
    {
        lock (_changing)
        {
            if (interval < Interval) Interval = interval;
            var sleeper = new Sleeper(node, incarnation, patience);
            _sleepers.Add(sleeper);
            return sleeper;
        }
    }

    public void Leave(Sleeper sleeper)
    {
        lock (_changing)
        {
            sleeper.Say([], rests: false, default);
            _sleepers.Remove(sleeper);
        }
    }

    /// <summary>The node tells these processes that it rests, from the next pulse on.</summary>
    public void Tell(Sleeper sleeper, IEnumerable<string> processes, bool rests, TimeSpan now)
    {
        lock (_changing) sleeper.Say([.. processes.Select(process => LinkTo(process, now))], rests, now);
    }

    /// <summary>What the processes of these peers last said, if it was that they rest.</summary>
    public PulsesHeard Look(Sleeper sleeper, IEnumerable<PeerStart> peers, TimeSpan now)
    {
        lock (_changing)
        {
            sleeper.Watched.Clear();
            var heard = new List<PeerPulse>();
            foreach (var peer in peers)
            {
                var link = LinkTo(peer.Address, now);
                sleeper.Watched.Add((link, peer.Incarnation));
                if (link.Rests(peer.Incarnation)) heard.Add(new PeerPulse(peer.Node, link.Heard, link.HeardSentAt));
            }

            return new PulsesHeard(sleeper.TakeRanUntil(_ranUntil), heard);
        }
    }

    public PulseWork OnTick(TimeSpan now)
    {
        lock (_changing)
        {
            var work = new PulseWork();
            NotePause(now, work);
            foreach (var sleeper in _sleepers)
            {
                if (sleeper.MustWake(now) || sleeper.IsDue(now)) work.ToTick.Add(sleeper.Node);
            }

            foreach (var link in _links.Values.ToList())
            {
                if (now - link.UsedAt > ForgetAfter && !link.HasWords) _links.Remove(link.Address);
                else if (link.HasWords && now - link.SentAt >= Interval * 0.75) Send(link, now, work);
            }

            return work;
        }
    }

    public PulseWork OnPulse(Pulse pulse, TimeSpan now)
    {
        lock (_changing)
        {
            var work = new PulseWork();
            NotePause(now, work);
            // Nobody here asks for that process, or a later pulse was faster.
            if (!_links.TryGetValue(pulse.From, out var link) || !link.IsNews(pulse)) return work;
            var before = link.Resting;
            link.Hear(pulse, _pauses.Arrival(now));
            if (!ReferenceEquals(before, link.Resting))
            {
                foreach (var sleeper in _sleepers)
                {
                    if (sleeper.Misses(link)) work.ToTick.Add(sleeper.Node);
                }
            }

            // The answer goes while this thread is awake, and the other process need not wake it again.
            if (link.HasWords && now - link.SentAt >= Interval / 2) Send(link, now, work);
            return work;
        }
    }

    /// <summary>
    /// After a pause other nodes may lead, or have forgotten this process: nobody rests before it has looked (B91).
    /// </summary>
    void NotePause(TimeSpan now, PulseWork work)
    {
        var pause = now - _ranUntil;
        if (_ranUntil > TimeSpan.Zero && pause > Interval * 2)
        {
            _pauses.Note(_ranUntil, now);
            foreach (var sleeper in _sleepers)
            {
                if (sleeper.StoodStill(_ranUntil, pause)) work.ToTick.Add(sleeper.Node);
            }
        }

        _ranUntil = now;
    }

    void Send(PulseLink link, TimeSpan now, PulseWork work) =>
        work.ToSend.Add((link.Address, new Pulse(address, start, now, link.TakeWords(now))));

    PulseLink LinkTo(string process, TimeSpan now)
    {
        if (!_links.TryGetValue(process, out var link)) _links.Add(process, link = new PulseLink(process));
        link.UsedAt = now;
        return link;
    }
}

/// <summary>What <see cref="PulseActor"/> has to do.</summary>
internal sealed class PulseWork
{
    public List<IActorRef> ToTick { get; } = [];

    public List<(string To, Pulse Pulse)> ToSend { get; } = [];
}

/// <summary>One start of a peer, and the address of its process.</summary>
internal readonly record struct PeerStart(NodeId Node, string Address, ulong Incarnation);
