using Akka.Actor;
using AkkaRaft.Archive;
using AkkaRaft.Backups;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit.Archive;

/// <summary>
/// The invariant of the log archive: the backup that a fold writes for an index has the state that the group had there.
/// It remembers the states at random entries, and folds some of them after the run, on real files.
/// </summary>
internal sealed class FoldEqualsOriginal(SimulatedWorld world)
{
    public const string Name = "Fold Equals Original";

    const double SampledShare = 0.1;
    const int MaxFolds = 3;

    readonly SimulationRandom _random = world.Random.For("folded entries");
    readonly Dictionary<(string History, long Index), Sample?> _samples = [];

    public void OnApplied(SimulatedNode node, LogEntry entry)
    {
        var key = ($"{node.Machine!.Replicated.History:x16}", entry.Index.Value);
        if (_samples.ContainsKey(key)) return;
        _samples[key] = _random.Chance(SampledShare) && Fingerprints.Of(node, world.Options) is { } state
            ? new Sample(entry.Id, state, SectionsOf(node.Machine))
            : null;
    }

    public void Verify(RaftArchive archive, IEnumerable<RaftArchiveRange> ranges)
    {
        var points = ranges.SelectMany(range => _samples
                .Where(one => one.Value is not null && one.Key.History == range.History
                    && range.First.Value <= one.Key.Index && one.Key.Index <= range.Last.Value)
                .Select(one => (range.Chain, Sample: one.Value!)))
            .OrderBy(_ => _random.Bits()).Take(MaxFolds).ToList();
        if (points.Count == 0) return;
        var folder = Directory.CreateTempSubdirectory("akkaraft-fold-");
        // Simulated nodes lack the bindings of Akka.Remote, so the fold must not add them.
        using var system = ActorSystem.Create("fold", $"{Testing.TesterSystem.Quiet}\n{FoldMachine.OfRemoting} = "
            + "\"Akka.Serialization.NullSerializer, Akka\"");
        try
        {
            PayloadTypes.Get(system).Register([.. world.Options.PayloadTypes]);
            foreach (var (chain, sample) in points) Compare(system, archive, chain, sample, folder.FullName);
        }
        catch (RaftBackupException failed)
        {
            world.Fail(Name, failed.Message);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    // A result in a session may differ: a node learns only from a later record that a command has failed for good.
    static string SectionsOf(RaftStateMachine machine) =>
        string.Join('\n', Fingerprints.OfSections(machine, withResults: false));

    void Compare(ActorSystem system, RaftArchive archive, string chain, Sample original, string folder)
    {
        // The newest release, whose handlers may no longer throw.
        var (make, path) = (world.Options.NextStateMachine ?? world.Options.StateMachine, Path.Combine(folder, "fold"));
        var point = RaftRestorePoint.At(original.Entry.Index) with { Chain = chain };
        var props = Props.CreateBy(new MachineProducer(make));
        var options = new RaftFoldOptions { Settings = world.Settings, Overwrite = true };
        try
        {
            archive.Fold(system, props, point, path, options).GetAwaiter().GetResult();
        }
        catch (RaftBackupException refused)
            when (refused.Message.EndsWith(Fold.IfGroupStalled, StringComparison.Ordinal))
        {
            // The only refusal that the right build may get. Its advice must lead to the group's state.
            archive.Fold(system, props, point, path, options with { AcceptChangedReplay = true })
                .GetAwaiter().GetResult();
        }

        using var backup = BackupFile.Open(path);
        var (codec, snapshot) = (PayloadCodec.Get(system), backup.Header.Snapshot);
        using var restored = new HostedMachine(system, make, new StartMachine(codec));
        using var pieces = backup.Content().GetEnumerator();
        restored.Run(replica => replica.Restore(SnapshotReader.Of(snapshot, pieces), snapshot.Last))
            .GetAwaiter().GetResult();
        var (state, sections) = (Fingerprints.Of(restored.Machine, codec, world.Options), SectionsOf(restored.Machine));
        world.Counters.Folds++;
        if (snapshot.Last != original.Entry || original.State.DiffersFrom(state) || original.Sections != sections)
            world.Fail(Name, $"the fold of chain {chain} to entry {original.Entry} gives entry {snapshot.Last} with "
                + $"{state}\n{sections}\nThe group had {original.State}\n{original.Sections}");
    }

    sealed record Sample(EntryId Entry, Fingerprint State, string Sections);
}
