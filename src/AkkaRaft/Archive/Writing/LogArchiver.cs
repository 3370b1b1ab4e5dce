using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Event;
using AkkaRaft.Node;

namespace AkkaRaft.Archive;

/// <summary>
/// Uploads a leader's committed entries as segments. It runs beside the node, which never waits for it.
/// </summary>
/// <remarks>
/// <para>A <em>chain</em> is a series of segments of one log. The id of the history does not identify a log: after all
/// disks were rolled back to a copy, the same history continues with other entries. So a new leader continues a chain
/// only if it has the chain's last entry itself, and otherwise begins one.</para>
/// <para>It lists the store first, and then reads its log linearizably. Each listed entry was committed before that
/// read, so a leader of the same log has it, unless it is compacted. A deposed leader may upload later. Its entries are
/// committed too, so its segments only overlap.</para>
/// <para>A leader also leaves its chain if the <see cref="ArchiveAudit"/> finds it damaged. The new chain begins with
/// the oldest entry in the log, so it often replaces what the store has lost.</para>
/// </remarks>
internal sealed class LogArchiver(IArchivedNode group, BackupPlan plan, RaftSetup setup, ILoggingAdapter log)
{
    /// <summary>The longest that a failover, or a short outage of the store, should delay the archive.</summary>
    public static readonly TimeSpan MaxLag = TimeSpan.FromMinutes(1);

    /// <summary>An upload that hangs is retried after this, and then after twice as long, for a slow link.</summary>
    static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(5);

    readonly TimeProvider _time = setup.TimeProvider;
    readonly Throttle _errors = new(MaxLag);
    long _completeAt = setup.TimeProvider.GetTimestamp();
    long _gaps;
    TimeSpan _timeout = MinTimeout;
    DateTimeOffset? _unarchivedSince;
    ChainDamage? _damage;
    Tuple<ulong, IReadOnlyList<LogEntry>>? _atStepDown;
    volatile ArchiveChain? _chain;
    volatile ArchiveChain? _published;
    volatile string? _obstacle;

    /// <summary>The chain that this node is writing; null unless it leads, and has uploaded a first page.</summary>
    public ArchiveChain? Chain => _published;

    /// <summary>The same, but also before the first upload, which fails if the store is full.</summary>
    public ArchiveChain? ChosenChain => _chain;

    /// <summary>Why the latest backup has failed, or cannot be used; null otherwise.</summary>
    public string? BackupError { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The time since the archive could restore all committed entries. Only a leader has a lag.</summary>
    public TimeSpan Lag => _time.GetElapsedTime(Volatile.Read(ref _completeAt));

    /// <summary>How often this node had to begin a chain after an earlier one.</summary>
    public long Gaps => Volatile.Read(ref _gaps);

    /// <summary>Why the archive lags by more than <see cref="MaxLag"/>; null if it does not.</summary>
    public string? Problem => Lag <= MaxLag ? null
        : $"{Subject} cannot restore the last {Phrase.Time(Lag)}. " + (_obstacle ?? Chain switch
        {
            { HasBase: false } chain => $"It waits for a backup. {chain.Trouble ?? BackupError}".TrimEnd(),
            { Trouble: { } trouble } => trouble,
            _ => "The store is too slow, or does not respond.",
        });

    string Subject => $"The log archive of group \"{group.Settings.GroupId}\" in {plan.Store.Location}";

    [SuppressMessage("Design", "CA1031", Justification = "No failure may end the archiving.")]
    public async Task Run(CancellationToken stop)
    {
        // The store may be a mount that hangs: the host's start must not wait for it.
        await Task.CompletedTask.NoContext(ConfigureAwaitOptions.ForceYielding);
        while (true)
        {
            try
            {
                if (await Upload(stop).NoContext()) continue;
                if (Problem is { } problem && _errors.TryPass(_time.GetElapsedTime(0))) log.Warning("{0}", problem);
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                _obstacle = failure.Message;
                // The outage may have begun under an earlier leader.
                if (_time.GetUtcNow() - _unarchivedSince is { } age && age > Lag) Volatile.Write(ref _completeAt,
                    _time.GetTimestamp() - (long)(age.TotalSeconds * _time.TimestampFrequency));
                if (_errors.TryPass(_time.GetElapsedTime(0)))
                    log.Error("{0}",
                        $"{Subject} has failed, and is retried. The group is not affected. {failure.Message}");
            }

            await Task.Delay(plan.SegmentInterval, _time, stop).NoContext();
        }
    }

    /// <summary>
    /// Uploads what the node had applied when it stepped down or stopped, because no leader may follow. It needs no
    /// leadership: a chain whose last entry is among these is of the same log. A failed attempt is not retried. A
    /// canceled one keeps the entries for the attempt after the node's stop.
    /// </summary>
    [SuppressMessage("Design", "CA1031", Justification = "A failure must not fail the shutdown.")]
    public async Task UploadRest(CancellationToken stop)
    {
        var taken = Interlocked.Exchange(ref _atStepDown, null);
        if (taken is not var (history, entries)) return;
        var (folder, first) = (FolderOf(history), entries[0].Index.Value);
        try
        {
            await foreach (var (chain, last) in ChainEnds(folder, first, stop).NoContext())
            {
                if (entries.Skip((int)(last.Index.Value - first)).ToList() is not [var own, .. var rest]
                    || !SegmentFile.AreEqual(own, last)) continue;
                if (rest.Count > 0) await Write(folder, chain, rest, stop).NoContext();
                return;
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // Unless the stop has handed over a longer log meanwhile.
            Interlocked.CompareExchange(ref _atStepDown, taken, null);
        }
        catch (Exception failure)
        {
            log.Warning("{0}", $"{Subject} may lack the entries after {first}, until the next leader uploads them. "
                + failure.Message);
        }
    }

    /// <returns>Whether more is waiting.</returns>
    async Task<bool> Upload(CancellationToken stop)
    {
        var (began, chain, listedEnd) = (_time.GetTimestamp(), _chain, _chain?.ListedEnd);
        if (await Read(new(chain?.Next ?? LogIndex.Zero, SegmentFile.TargetBytes), stop).NoContext() is not { } page)
        {
            (_chain, _published, _obstacle, _damage) = (null, null, null, null);
            Volatile.Write(ref _completeAt, began);
            await UploadRest(stop).NoContext();
            return false;
        }

        _unarchivedSince = page.UnarchivedSince;
        if (chain is { Damage: { } damage })
        {
            _damage = damage;
            if (chain.Verdict is { } passed) Volatile.Write(ref _completeAt, Math.Min(_completeAt, passed.At));
        }

        // Listed entries that this node has not committed come from its successor, or from a copy of the cluster.
        if (chain is null || chain.Term != page.Term || chain.Next < page.First || _damage is not null
            || listedEnd > page.Committed.Value)
        {
            (_chain, _published) = (null, null);
            return (_chain = await FindChain(stop).NoContext()) is not null;
        }

        if (page.Entries is [.., var last])
        {
            await Write(chain.Folder, chain.Id, page.Entries, stop).NoContext();
            // If the log was empty, its backup preceded the first segment, and is no base of it.
            if (!chain.HasSegments)
                _chain = chain = new(chain.Folder, chain.History, chain.Id, chain.Term, chain.Next)
                    { HasSegments = true };
            chain.Next = last.Index.Next;
            group.OnArchived(last.Index);
        }

        (chain.Obsolete, _published, _obstacle) = (page.Obsolete, chain, null);
        if (chain.Next <= page.Committed) return true;
        if (chain is { HasBase: true, Verdict: { } verdict } && _time.GetElapsedTime(verdict.At) < 2 * verdict.Pause)
            Volatile.Write(ref _completeAt, began);
        return false;
    }

    async Task Write(string folder, string chain, IReadOnlyList<LogEntry> entries, CancellationToken stop)
    {
        var name = SegmentName.Of(folder, chain, entries, _time.GetUtcNow());
        var (began, timeout) = (_time.GetTimestamp(), _timeout);
        using var late = new CancellationTokenSource(timeout, _time);
        using var stopping = stop.Register(late.Cancel);
        try
        {
            await SegmentFile.Write(plan.Store, name, entries, late.Token).NoContext();
            _timeout = MinTimeout + (2 * _time.GetElapsedTime(began));
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            _timeout = timeout < MaxLag ? 2 * timeout : timeout;
            throw new IOException($"An upload has not ended within {Phrase.Time(timeout)}.");
        }
    }

    // Null if the node has lost its leadership, or must wait.
    async Task<ArchiveChain?> FindChain(CancellationToken stop)
    {
        if (await Linearizable(LogIndex.Zero, stop).NoContext() is not { } own) return null;
        var (folder, isForked) = (FolderOf(own.History), _damage is { IsFork: true });
        ArchiveChain? continued = null;
        await foreach (var (id, last) in ChainEnds(folder, own.First.Value - 1, stop).NoContext())
        {
            if (await Linearizable(last.Index, stop).NoContext() is not { } page) return null;
            var isOwn = Has(page, last);
            isForked |= !isOwn && last.Index >= page.First;
            if (!isOwn || _damage is not null) continue;
            group.OnArchived(last.Index);
            continued = new ArchiveChain(folder, own.History, id, own.Term, last.Index)
                { Next = last.Index.Next, HasSegments = true };
            break;
        }

        if (isForked) await ForkMarker.Write(plan.Store, folder, _time.GetUtcNow(), stop).NoContext();
        if (continued is not null) return continued;
        var chain = new ArchiveChain(folder, own.History, $"{(uint)setup.Entropy():x8}", own.Term, own.First);
        if (_damage is not null || own.UnarchivedSince is not null || await HasSegments(folder, stop).NoContext())
        {
            Interlocked.Increment(ref _gaps);
            log.Warning("{0}", $"{Subject} has a gap, and continues at index {own.First} as chain {chain.Id}. "
                + ((isForked ? ChainDamage.Fork : _damage)?.Reason ?? "The usual cause is a store that failed for "
                    + "longer than the nodes keep their log, one that was emptied, or one that they do not share.")
                + " Run akkaraft archive to see which earlier points can be restored.");
        }

        _damage = null;
        return chain;
    }

    async Task<bool> HasSegments(string folder, CancellationToken stop)
    {
        await foreach (var name in plan.Store.List(folder, "", stop).NoContext())
        {
            if (SegmentName.Parse(folder, name) is not null) return true;
        }

        return false;
    }

    string FolderOf(ulong history) => SegmentName.FolderOf(group.Settings.ClusterId, group.Settings.GroupId, history);

    // The last entry of each chain that reaches an index, the longest chain first. Of two equally long ones, the later
    // has replaced the earlier.
    async IAsyncEnumerable<(string Chain, LogEntry Last)> ChainEnds(string folder, long from,
        [EnumeratorCancellation] CancellationToken stop)
    {
        var segments = await SegmentName.List(plan.Store, folder, from, stop).NoContext();
        foreach (var end in segments.OrderByDescending(one => (one.Last, one.Uploaded)).DistinctBy(one => one.Chain))
        {
            if (await LastEntryOf(end, stop).NoContext() is { } last) yield return (end.Chain, last);
        }
    }

    Task<CommittedPage?> Linearizable(LogIndex index, CancellationToken stop) =>
        Read(new ReadCommitted(index, 0) { IsLinearizable = true }, stop);

    Task<CommittedPage?> Read(ReadCommitted read, CancellationToken stop) => group.Read(
        read with { OnStepDown = (history, entries) => Volatile.Write(ref _atStepDown, new(history, entries)) }, stop);

    // Of an entry in a snapshot, only the id and the leader's clock are left to compare.
    static bool Has(CommittedPage page, LogEntry archived) => page.Entries is [var own, ..]
        ? SegmentFile.AreEqual(own, archived)
        : page.Before is { } snapshot && snapshot.Last == archived.Id && snapshot.Moment == archived.Moment;

    async Task<LogEntry?> LastEntryOf(SegmentName segment, CancellationToken stop)
    {
        try
        {
            return (await SegmentFile.Read(plan.Store, segment, stop).NoContext())[^1];
        }
        catch (UnusableFileException unusable)
        {
            log.Warning("{0}", unusable.Message);
            return null;
        }
    }
}
