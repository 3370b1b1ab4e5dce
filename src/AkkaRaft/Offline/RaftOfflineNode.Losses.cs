namespace AkkaRaft;

/// <content>A node whose database lost rows.</content>
public sealed partial class RaftOfflineNode
{
    LostRows? _lost;

    internal NodeState State => _state;

    /// <summary>Whether this log can become the other one.</summary>
    internal bool CanFollow(RaftLog log) => LastInCommon(log) is not null;

    /// <summary>Copies the other log as far as possible, in a later term.</summary>
    internal async Task Follow(RaftLog log, Term term)
    {
        await Mend().NoContext();
        await _stores.Persist(new PersistTerm(term, null)).NoContext();
        _recovered = _recovered with { Term = term, VotedFor = null };
        if (LastInCommon(log) is { } common && common != log.Last)
        {
            var entries = new List<LogEntry>();
            for (var index = common.Index.Next; index <= log.Last.Index; index = index.Next) entries.Add(log[index]);
            await _stores.Append(new AppendToLog(_writes++, common, entries)).NoContext();
            var kept = _recovered.Entries.Where(entry => entry.Index <= common.Index);
            _recovered = _recovered with { Entries = [.. kept, .. entries] };
        }

        _state = StateOf(_recovered);
    }

    /// <summary>An operator has decided: the node starts with what it has.</summary>
    internal async Task ForgetLoss()
    {
        if (_lost is null) return;
        await _stores.ForgetLoss().NoContext();
        _lost = null;
    }

    EntryId? LastInCommon(RaftLog log)
    {
        var mine = _state.Log;
        var index = LogIndex.Min(mine.Last.Index, log.Last.Index);
        while (mine.TryGetId(index, out var here) && log.TryGetId(index, out var there))
        {
            if (here == there) return here;
            if (index == LogIndex.Zero) break;
            index = index.Previous;
        }

        return null;
    }
}
