using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Persistence.Copying;

namespace AkkaRaft.Persistence;

/// <summary>
/// Copies events and snapshots between the persistence group and another Akka.Persistence plug-in, or to new groups.
/// </summary>
/// <remarks>
/// <para>A copy keeps the order of all events, their sequence numbers, tags and manifests, and each id's highest
/// number. Offsets change, and there is no order across several groups. It ends by comparing both sides.</para>
/// <para>Run it again after any interruption: it skips what the target has. No actor or projection may use the target
/// until it has completed.</para>
/// <para>A hosted service needs no code to import or export: run <c>dotnet SERVICE.dll akkaraft journal</c>.</para>
/// </remarks>
public static class JournalCopy
{
    static readonly OtherJournal Own =
        new(RaftPersistence.JournalPluginId, RaftPersistence.SnapshotPluginId, RaftReadJournal.Identifier);

    /// <summary>Copies another journal into the group. Events keep their timestamps and writer ids.</summary>
    /// <param name="system">Has both sets of plug-ins and the events' serializers, but no event adapters.</param>
    /// <param name="source">The other journal.</param>
    /// <param name="unlistedIds">Ids that the source's <c>CurrentPersistenceIds</c> may omit. Akka.Persistence.Sql
    /// omits those whose events are all deleted, and those with only snapshots. Listed ids may be among them.
    /// An id that the source has never stored fails the import.</param>
    /// <param name="progress">Gets a report after each write and each id, and every second.</param>
    /// <param name="cancellationToken">Interrupts the copy.</param>
    /// <exception cref="JournalMismatchException">The journals differ.</exception>
    /// <exception cref="ConfigurationException">A journal has event adapters, or lacks a query.</exception>
    /// <exception cref="InvalidOperationException">The source is empty.</exception>
    /// <exception cref="UnreadableEventException">An event of the source cannot be read.</exception>
    public static Task<CopyProgress> Import(ActorSystem system, OtherJournal source, IEnumerable<string> unlistedIds,
        IProgress<CopyProgress>? progress = null, CancellationToken cancellationToken = default) =>
        RunImport(system, source, unlistedIds, null, progress, cancellationToken);

    /// <summary>Like <see cref="Import"/>, but leaves out unreadable events. Their numbers stay unused.</summary>
    /// <remarks>It first reads the whole source. If it skips any event, it sorts a list of all in memory.</remarks>
    /// <param name="system">Has both sets of plug-ins and the events' serializers, but no event adapters.</param>
    /// <param name="source">The other journal.</param>
    /// <param name="unlistedIds">As for <see cref="Import"/>.</param>
    /// <param name="skip">Called for each unreadable event, before anything is written. False fails the import.</param>
    /// <param name="progress">Gets a report after each write and each id, and every second.</param>
    /// <param name="cancellationToken">Interrupts the copy.</param>
    /// <inheritdoc cref="Import" path="/exception" />
    public static Task<CopyProgress> ImportSkipping(ActorSystem system, OtherJournal source,
        IEnumerable<string> unlistedIds, Func<UnreadableEventException, bool> skip,
        IProgress<CopyProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(skip);
        return RunImport(system, source, unlistedIds, skip, progress, cancellationToken);
    }

    /// <summary>Copies the group's journal into another one, which gives the events new timestamps.</summary>
    /// <param name="system">Has both sets of plug-ins and the events' serializers, but no event adapters.</param>
    /// <param name="target">The other journal.</param>
    /// <param name="ignoreManifests">Accepts a target that does not store the manifests of event adapters, such as
    /// Akka.Persistence.Sql.</param>
    /// <param name="progress">Gets a report after each write and each id, and every second.</param>
    /// <param name="cancellationToken">Interrupts the copy.</param>
    /// <exception cref="JournalMismatchException">The journals differ.</exception>
    /// <exception cref="ConfigurationException">A journal has event adapters, or lacks a query.</exception>
    /// <exception cref="InvalidOperationException">The source is empty.</exception>
    public static Task<CopyProgress> Export(ActorSystem system, OtherJournal target, bool ignoreManifests = false,
        IProgress<CopyProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(target);
        RaftPersistence.Get(system);
        var other = new JournalAccess(system, target, target, cancellationToken);
        return new CopyRun(new JournalAccess(system, Own, target, cancellationToken), other, ignoreManifests, progress)
            .Run([]);
    }

    /// <summary>Moves slices from a group to the new, empty groups that the system's settings give them to.</summary>
    /// <remarks>Stop the application first. The split copies and compares the events and snapshots of those slices,
    /// and then deletes them in <paramref name="group"/>. It needs neither their types nor their serializers.</remarks>
    /// <param name="system">Declares all groups, with the <c>Slices</c> that they should have afterwards.</param>
    /// <param name="group">The name of the group that gives up slices.</param>
    /// <param name="progress">Gets a report after each batch of events and each id.</param>
    /// <param name="cancellationToken">Interrupts the split.</param>
    /// <exception cref="ArgumentException">The journal has no such group.</exception>
    /// <exception cref="InvalidOperationException">The settings do not divide the group's slices, or a group that
    /// should get some is in use.</exception>
    /// <exception cref="JournalMismatchException">The copy differs, or the source was written meanwhile.</exception>
    public static Task<CopyProgress> Split(ActorSystem system, string group, IProgress<CopyProgress>? progress = null,
        CancellationToken cancellationToken = default)
    {
        var journal = RaftPersistence.Get(system);
        return new SplitRun(journal.Named(group), journal.All, progress, cancellationToken).Run();
    }

    static Task<CopyProgress> RunImport(ActorSystem system, OtherJournal source, IEnumerable<string> unlistedIds,
        Func<UnreadableEventException, bool>? skip, IProgress<CopyProgress>? progress, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(unlistedIds);
        var journal = RaftPersistence.Get(system);
        var (from, to) = (new JournalAccess(system, source, Own, cancel), new JournalAccess(system, Own, Own, cancel));
        return new CopyRun(from, to, ignoreManifests: false, progress)
            { Import = new ImportWriter(to.EventSerializer, journal), Skip = skip }.Run(unlistedIds);
    }
}
