using Akka.Actor;
using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Keeps the read sets of watched queries, and tells each client once when a committed write has touched one.
/// </summary>
/// <remarks>
/// The machine's output arrives in order, so a set meets every write after its answer. A notice is never wrong, since
/// it only makes the client ask again. So in any doubt the node forgets the sets and says so.
/// </remarks>
internal sealed class WatchedQueries(NodeContext context, ActiveNode node, Agreement agreement, FeedReaders readers)
{
    const long MaxBytes = 64 * 1024 * 1024;

    /// <summary>The memory of a set, and that of a range besides its keys.</summary>
    const int Overhead = 256;

    /// <summary>So many ids fit into the smallest frame.</summary>
    const int IdsPerNotice = 2048;

    readonly ReadSetIndex<KeptSet> _index = new();
    readonly Dictionary<IActorRef, Watcher> _watchers = new(ClientComparer.Instance);
    readonly List<Watcher> _toNotify = [];
    readonly Throttle _sweeps = new(WatchProtocol.ClientSilence / 2);
    readonly Throttle _warnings = new(TimeSpan.FromMinutes(1));
    int _sets;
    long _bytes;
    TimeSpan _wantedAt;

    /// <summary>Whether each write will reach this machine soon, and its handlers are those of the leader.</summary>
    bool SeesWrites => node.State.Role == RaftRole.Leader
        ? node.Condition.IsServing
        : DirectQueries.CanAnswer(context, node, agreement, context.Monotonic);

    /// <summary>A watched query goes to the machine, which must report its writes from now on.</summary>
    public void OnQuery() => (context.Machine.ReportsKeys, _wantedAt) = (true, context.Monotonic);

    /// <summary>Keeps the read set of an answer, if it can.</summary>
    /// <returns>The reply's <see cref="ClientReply.WatchStamp"/>.</returns>
    public long Keep(PendingRequest query, ReadSet reads, LogIndex readAt)
    {
        var bytes = Overhead + reads.Ranges.Sum(range => (long)Overhead + range.From.Length + range.To.Length);
        if (query.IsCanceled || !SeesWrites || !HasRoomFor(bytes)) return 0;

        var now = context.Monotonic;
        if (!_watchers.TryGetValue(query.Client, out var watcher))
        {
            watcher = new Watcher(query.Client) { Stamp = 1 + (long)(context.Options.Entropy() >> 2) };
            _watchers.Add(query.Client, watcher);
        }

        var set = new KeptSet(watcher, query.RequestId, bytes, now);
        if (!watcher.Sets.TryAdd(set.RequestId, set)) return 0;

        (_sets, _bytes, watcher.HeardAt) = (_sets + 1, _bytes + bytes, now);
        if (_index.IsOutdated(reads, readAt)) Notify(set);
        else _index.Add(set, reads);

        readers.NotifyLeader();
        return watcher.Stamp;
    }

    public void OnApplied(EntriesApplied applied) => _index.TakeTouched(applied.UpTo, applied.Output?.Written, Notify);

    public void OnRestored(LogIndex last) => _index.TakeTouched(last, written: null, Notify);

    public void OnCheck(IActorRef client)
    {
        var watcher = _watchers.GetValueOrDefault(client);
        watcher?.HeardAt = context.Monotonic;
        Send(client, new WatchNotice(context.Id, watcher?.Stamp ?? 0, []));
    }

    public void Cancel(IActorRef client, IReadOnlyList<long> requestIds)
    {
        if (!_watchers.TryGetValue(client, out var watcher)) return;

        foreach (var id in requestIds)
        {
            if (watcher.Sets.TryGetValue(id, out var set)) Forget(set);
        }
    }

    /// <summary>Call it after the turn's replies, because a notice must not overtake its answer.</summary>
    public void SendNotices()
    {
        if (_watchers.Count == 0) return;

        if (!SeesWrites) Close();

        foreach (var watcher in _toNotify)
        {
            foreach (var ids in watcher.Outdated.Chunk(IdsPerNotice))
                Send(watcher.Client, new WatchNotice(context.Id, ++watcher.Stamp, ids));

            watcher.Outdated.Clear();
        }

        _toNotify.Clear();
    }

    public void OnTick()
    {
        if (!context.Machine.ReportsKeys && _watchers.Count == 0) return;

        var now = context.Monotonic;
        if (_sets > 0) readers.NotifyLeader();
        if (!_sweeps.TryPass(now)) return;

        foreach (var watcher in _watchers.Values.ToList())
        {
            if (now - watcher.HeardAt >= WatchProtocol.ClientSilence)
            {
                Forget(watcher);
                continue;
            }

            watcher.Sets.Values.Where(set => now - set.KeptAt >= WatchProtocol.OldestReadSet).ToList().ForEach(Notify);
        }

        // A long query may still be running. Without the keys, its set would count as outdated.
        context.Machine.ReportsKeys = _watchers.Count > 0 || now - _wantedAt < WatchProtocol.OldestReadSet;
    }

    /// <summary>Forgets all sets, and tells their clients.</summary>
    public void Close()
    {
        foreach (var watcher in _watchers.Values.ToList())
        {
            Forget(watcher);
            Send(watcher.Client, WatchNotice.OfNone(context.Id));
        }
    }

    bool HasRoomFor(long bytes)
    {
        if (_sets < context.Settings.MaxReadSets && _bytes + bytes <= MaxBytes) return true;

        if (_warnings.TryPass(context.Monotonic))
            context.Log.Warning("node {0}: keeps the read sets of {1} watched queries, in {2} MiB, and has no room for "
                + "more. Further watches ask each second. Watch fewer distinct queries, or let each read fewer rows.",
                context.Id, _sets, _bytes >> 20);
        return false;
    }

    void Notify(KeptSet set)
    {
        Forget(set);
        if (set.Watcher.Outdated.Count == 0) _toNotify.Add(set.Watcher);

        set.Watcher.Outdated.Add(set.RequestId);
    }

    void Forget(KeptSet set)
    {
        _index.Remove(set);
        set.Watcher.Sets.Remove(set.RequestId);
        (_sets, _bytes) = (_sets - 1, _bytes - set.Bytes);
    }

    void Forget(Watcher watcher)
    {
        foreach (var set in watcher.Sets.Values.ToList()) Forget(set);

        watcher.Outdated.Clear();
        _watchers.Remove(watcher.Client);
    }

    void Send(IActorRef client, WatchNotice notice) => context.Bundler.Tell(client, notice, context.Self);

    sealed class Watcher(IActorRef client)
    {
        public IActorRef Client => client;

        public Dictionary<long, KeptSet> Sets { get; } = [];

        /// <summary>The request ids for the next notice.</summary>
        public List<long> Outdated { get; } = [];

        public long Stamp { get; set; }

        public TimeSpan HeardAt { get; set; }
    }

    sealed class KeptSet(Watcher watcher, long requestId, long bytes, TimeSpan keptAt)
    {
        public Watcher Watcher => watcher;

        public long RequestId => requestId;

        public long Bytes => bytes;

        public TimeSpan KeptAt => keptAt;
    }
}
