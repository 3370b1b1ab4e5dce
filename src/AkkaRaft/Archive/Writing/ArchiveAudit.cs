using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Archive;

/// <summary>
/// Checks regularly that the leader's chain can be restored. A successful upload proves little, because the store may
/// be emptied or replaced later. So only this audit gives a chain its base, and the archive counts as complete only
/// while the last verdict is recent.
/// </summary>
/// <remarks>
/// A store may list a new file late. So a check that finds damage is repeated, up to the same entry, for a grace
/// period. That period doubles with each damaged chain in a row. Otherwise a store that never lists new files would
/// get a new chain, with the whole log and a backup, every minute.
/// </remarks>
internal sealed class ArchiveAudit(LogArchiver archiver, BackupPlan plan, RaftSettings settings, TimeProvider time)
{
    /// <summary>With more segments the audits are less frequent, because a cloud charges for each 1,000.</summary>
    const double SegmentsPerInterval = 10_000;

    /// <summary>The longest pause, in intervals. A damaged archive passes for healthy during a pause.</summary>
    const double MaxCost = 5;

    const int MaxDoublings = 6;

    double _cost = 1;
    int _damagedChains;
    (ArchiveChain Chain, long Last, long Since)? _suspect;

    TimeSpan Grace => plan.ListingInterval / 2 * (1 << Math.Min(_damagedChains, MaxDoublings));

    /// <summary>The pause after an audit that has listed so many segments, in intervals.</summary>
    public static double CostOf(int segments) => Math.Clamp(segments / SegmentsPerInterval, 1, MaxCost);

    [SuppressMessage("Design", "CA1031", Justification = "No failure may end the audits.")]
    public async Task Run(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(plan.SegmentInterval, time, stop).NoContext();
            if (archiver.Chain is not { Damage: null } chain || !IsDue(chain)) continue;
            try
            {
                chain.Trouble = (await Audit(chain, stop).NoContext())?.Reason;
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                chain.Trouble = $"Its files could not be checked. {failure.Message}";
            }

            if (chain.Trouble is not null) await Task.Delay(_cost * plan.CheckInterval, time, stop).NoContext();
        }
    }

    bool IsDue(ArchiveChain chain) => chain.Verdict is not { } verdict
        || time.GetElapsedTime(verdict.At) >= verdict.Pause
        || (chain.Candidate is { } candidate && candidate != verdict.Candidate && candidate.Index < chain.Next.Value);

    async Task<ChainDamage?> Audit(ArchiveChain chain, CancellationToken stop)
    {
        if (_suspect?.Chain != chain) _suspect = null;
        var (last, began) = (_suspect?.Last ?? chain.Next.Value - 1, time.GetTimestamp());
        var candidate = chain.Candidate is { } latest && latest.Index <= last ? latest : chain.Verdict?.Candidate;
        var backups = await BackupName.List(plan.Store, BackupName.PrefixOf(settings.ClusterId, settings.GroupId), stop)
            .NoContext();
        var (check, horizon) = (new ChainCheck(plan.Store, chain, last, stop), time.GetUtcNow() + BackupPlan.MaxSkew);
        var damage = await check.Run(
            backups.OrderByDescending(name => (name == candidate, name.Time <= horizon, name.Time))).NoContext();
        _cost = CostOf(check.Listed);
        if (damage is null)
        {
            if (_suspect is null && check.Base is not null) _damagedChains = 0;
            chain.Verdict = new ChainVerdict(check.Base, candidate, time.GetTimestamp(), _cost * plan.ListingInterval);
            _suspect = null;
            return null;
        }

        _suspect ??= (chain, last, began);
        if (damage.IsFork || time.GetElapsedTime(_suspect.Value.Since, began) >= Grace)
            (chain.Damage, _damagedChains) = (damage, _damagedChains + 1);
        return damage;
    }
}
