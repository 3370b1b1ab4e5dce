using Akka.Actor;

namespace AkkaRaft.Node;

/// <summary>
/// Tracks which nodes are quiescent (idle), in this process and in remote ones (<see cref="Quiescence"/>). The nodes
/// and <see cref="HeartbeatActor"/> use it from several threads. It reads no clock.
/// </summary>
internal sealed class HeartbeatCoalescer(string address, ulong start)
{
    /// <summary>The tick interval of a quiescent node, for work that needs no precise timing.</summary>
    public static readonly TimeSpan QuiescentTick = TimeSpan.FromSeconds(1);

    static readonly TimeSpan AfterPause = TimeSpan.FromSeconds(1);
    static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(1);

    readonly Lock _changing = new();
    readonly SortedDictionary<string, HeartbeatLink> _links = new(StringComparer.Ordinal);
    readonly List<QuiescentNode> _quiescent = [];
    readonly Pauses _pauses = new(AfterPause);

    TimeSpan _ranUntil;

    /// <summary>The interval of coalesced heartbeats: the shortest heartbeat interval of the nodes.</summary>
    public TimeSpan Interval { get; private set; } = QuiescentTick;

    /// <summary>Registers a node. It gets a tick when a watched process is silent for the timeout.</summary>
    public QuiescentNode Enter(IActorRef node, ulong incarnation, TimeSpan interval, TimeSpan timeout)
    {
        lock (_changing)
        {
            if (interval < Interval) Interval = interval;
            var quiescent = new QuiescentNode(node, incarnation, timeout);
            _quiescent.Add(quiescent);
            return quiescent;
        }
    }

    public void Leave(QuiescentNode quiescent)
    {
        lock (_changing)
        {
            quiescent.Advertise([], isQuiescent: false, default);
            _quiescent.Remove(quiescent);
        }
    }

    /// <summary>Lists the node as quiescent in the next heartbeats to these processes.</summary>
    public void Advertise(QuiescentNode quiescent, IEnumerable<string> processes, bool isQuiescent, TimeSpan now)
    {
        lock (_changing)
            quiescent.Advertise([.. processes.Select(process => LinkTo(process, now))], isQuiescent, now);
    }

    /// <summary>Watches these peers, and returns the last heartbeats that list them as quiescent.</summary>
    public HeartbeatsHeard Watch(QuiescentNode quiescent, IEnumerable<PeerStart> peers, TimeSpan now)
    {
        lock (_changing)
        {
            quiescent.Watched.Clear();
            var heard = new List<PeerHeartbeat>();
            foreach (var peer in peers)
            {
                var link = LinkTo(peer.Address, now);
                quiescent.Watched.Add((link, peer.Incarnation));
                if (link.IsQuiescent(peer.Incarnation))
                    heard.Add(new PeerHeartbeat(peer.Node, link.Heard, link.HeardSentAt));
            }

            return new HeartbeatsHeard(quiescent.TakeRanUntil(_ranUntil), heard);
        }
    }

    public HeartbeatWork OnTick(TimeSpan now)
    {
        lock (_changing)
        {
            var work = new HeartbeatWork();
            DetectPause(now, work);
            foreach (var quiescent in _quiescent)
            {
                if (quiescent.MustWake(now) || quiescent.IsDue(now)) work.ToTick.Add(quiescent.Node);
            }

            foreach (var link in _links.Values.ToList())
            {
                if (now - link.UsedAt > ForgetAfter && !link.MustSend) _links.Remove(link.Address);
                else if (link.MustSend && now - link.SentAt >= Interval * 0.75) Send(link, now, work);
            }

            return work;
        }
    }

    public HeartbeatWork OnHeartbeat(CoalescedHeartbeat heartbeat, TimeSpan now)
    {
        lock (_changing)
        {
            var work = new HeartbeatWork();
            DetectPause(now, work);
            // No local node watches that process, or a later heartbeat has overtaken this one.
            if (!_links.TryGetValue(heartbeat.From, out var link) || !link.IsNewer(heartbeat)) return work;
            var before = link.Quiescent;
            link.OnHeartbeat(heartbeat, _pauses.Arrival(now));
            if (!ReferenceEquals(before, link.Quiescent))
            {
                foreach (var quiescent in _quiescent)
                {
                    if (quiescent.Misses(link)) work.ToTick.Add(quiescent.Node);
                }
            }

            // Reply while this thread is running, which saves a wake-up later.
            if (link.MustSend && now - link.SentAt >= Interval / 2) Send(link, now, work);
            return work;
        }
    }

    /// <summary>
    /// After a process pause, other nodes may lead or have given up on this process. So no node is listed as quiescent
    /// until it has rechecked its peers (B91).
    /// </summary>
    void DetectPause(TimeSpan now, HeartbeatWork work)
    {
        var pause = now - _ranUntil;
        if (_ranUntil > TimeSpan.Zero && pause > Interval * 2)
        {
            _pauses.Note(_ranUntil, now);
            foreach (var quiescent in _quiescent)
            {
                if (quiescent.OnPause(_ranUntil, pause)) work.ToTick.Add(quiescent.Node);
            }
        }

        _ranUntil = now;
    }

    void Send(HeartbeatLink link, TimeSpan now, HeartbeatWork work) =>
        work.ToSend.Add((link.Address, new CoalescedHeartbeat(address, start, now, link.TakePayload(now))));

    HeartbeatLink LinkTo(string process, TimeSpan now)
    {
        if (!_links.TryGetValue(process, out var link)) _links.Add(process, link = new HeartbeatLink(process));
        link.UsedAt = now;
        return link;
    }
}

/// <summary>What <see cref="HeartbeatActor"/> has to do.</summary>
internal sealed class HeartbeatWork
{
    public List<IActorRef> ToTick { get; } = [];

    public List<(string To, CoalescedHeartbeat Heartbeat)> ToSend { get; } = [];
}

/// <summary>One incarnation of a peer, and the address of its process.</summary>
internal readonly record struct PeerStart(NodeId Node, string Address, ulong Incarnation);
