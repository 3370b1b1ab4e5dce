using System.Collections.Concurrent;
using System.Diagnostics;

namespace AkkaRaft.Mutants;

/// <summary>
/// Hands each mutant to the stages, in a copy below artifacts/mutants. Most mutants share a
/// <see cref="CombinedBuild"/>. For each other one only the library is built again, unless the mutant changes what
/// other projects see of it.
/// </summary>
internal sealed class Hunt(Tree repository, string folder, Options options, Results results)
{
    static readonly TimeSpan LongestBuild = TimeSpan.FromMinutes(10);

    static readonly TimeSpan Unbounded = TimeSpan.FromDays(1);

    // Without a mutant.
    readonly Tree _model = options.Built ? repository : new Tree(Path.Combine(folder, "model"));
    readonly ConcurrentDictionary<string, string> _hashes = [];
    IReadOnlyList<string> _files = [];
    CombinedBuild? _combined;

    public static IReadOnlyList<(Mutant Mutant, string Why)> Check(Tree repository, IReadOnlyList<Mutant> mutants)
    {
        var broken = new List<(Mutant, string)>();
        foreach (var mutant in mutants)
        {
            try
            {
                repository.With(mutant);
            }
            catch (DoesNotApplyException problem)
            {
                broken.Add((mutant, problem.Message));
            }
        }

        return broken;
    }

    /// <summary>Skips what is known of this very source.</summary>
    public async Task<IReadOnlyList<MutantResult>> Run(IReadOnlyList<Mutant> mutants, CancellationToken stop)
    {
        _files = await repository.Files(stop);
        if (!options.Built)
        {
            // All copies are made of this one: from here on the working tree may change.
            Directory.CreateDirectory(_model.Root);
            _model.Copy(repository, _files);
            _model.Prune(_files);
        }

        var source = Hash("src/");
        var known = mutants.Select(mutant => results.Of(mutant, source)).ToArray();
        var open = Enumerable.Range(0, mutants.Count)
            .Where(i => options.Again || !IsDecided(mutants[i], known[i])).ToArray();
        var found = new ConcurrentDictionary<int, MutantResult>();
        foreach (var i in Enumerable.Range(0, mutants.Count).Except(open)) found[i] = known[i]!;
        Report.Say($"{mutants.Count} mutants, {found.Count} of them known, {open.Length} to try with {options.Jobs} jobs");
        if (open.Length == 0) return InOrder(found);

        if (!options.Built) await BuildModel(stop);
        if (options.Stages.FirstOrDefault(stage => !_model.IsBuilt(stage.Project)) is { } unbuilt)
        {
            throw new MutantsException($"{unbuilt.Project} is not built in {_model.Root}. Build the solution first "
                + "(Release), or leave --built out.");
        }

        if (open.Length > 1)
        {
            _combined = await CombinedBuild.Of(
                _model, await Prepare("combined", stop), [.. open.Select(i => mutants[i])], LongestBuild, stop);
        }

        var queue = new ConcurrentQueue<int>(open);
        var done = 0;
        await Task.WhenAll(Enumerable.Range(1, Math.Min(options.Jobs, open.Length)).Select(async job =>
        {
            var tree = await Prepare($"work-{job}", stop);
            while (queue.TryDequeue(out var i))
            {
                var result = await Try(tree, mutants[i], source, options.Again ? null : known[i], stop);
                found[i] = result;
                if (!result.IsUndecided) results.Add(result);
                Report.Say($"{Interlocked.Increment(ref done)}/{open.Length} {Report.Line(result)}");
            }
        }));
        return InOrder(found);
    }

    static IReadOnlyList<MutantResult> InOrder(ConcurrentDictionary<int, MutantResult> found) =>
        [.. found.OrderBy(pair => pair.Key).Select(pair => pair.Value)];

    // A caught mutant stays caught when tests are added. Changed tests try survivors again; errors are always retried.
    bool IsDecided(Mutant mutant, MutantResult? known) => known is { Error: null }
        && ((options.FirstCatch && known.IsCaught) || StagesOf(mutant).All(stage => IsDecided(known, stage)));

    IEnumerable<Stage> StagesOf(Mutant mutant) => options.Stages.Where(stage => stage.Library == mutant.Library);

    bool IsDecided(MutantResult known, Stage stage) => known.Stages.TryGetValue(stage.Name, out var result)
        && (result.Verdict.Outcome == Outcome.Caught || (result.Verdict.Outcome != Outcome.Undecided && result.Tests == Hash([.. stage.TestFolders])));

    string Hash(params string[] folders) => _hashes.GetOrAdd(string.Join(' ', folders), _ =>
        Hashing.Of(_model.Root, _files.Where(file => !file.EndsWith(".md", StringComparison.Ordinal)
            && folders.Any(folder => file.StartsWith(folder, StringComparison.Ordinal)))));

    /// <summary>Tests that fail without a mutant catch nothing.</summary>
    async Task BuildModel(CancellationToken stop)
    {
        foreach (var stage in options.Stages)
        {
            Report.Say($"building {stage.Project} without a mutant");
            var build = await _model.BuildTests(stage.Project, LongestBuild, stop);
            if (!build.Succeeded) throw new MutantsException($"{stage.Project} does not build without a mutant:\n{build.LastLines(15)}");

            var passed = Path.Combine(folder, $"passed-{stage.Project}");
            var state = Hash(["src/", "samples/", .. stage.TestFolders]);
            if (File.Exists(passed) && await File.ReadAllTextAsync(passed, stop) == state) continue;
            Report.Say($"running {stage.Project} without a mutant");
            var verdict = await stage.Run(_model, null, null, Unbounded, stop);
            if (verdict.Outcome == Outcome.Caught)
                throw new MutantsException(
                    $"The stage {stage.Name} fails without a mutant, in {verdict.By}. Fix that first: tests that fail anyway catch nothing.");
            await File.WriteAllTextAsync(passed, state, stop);
        }
    }

    async Task<Tree> Prepare(string name, CancellationToken stop)
    {
        var tree = new Tree(Path.Combine(folder, name));
        Directory.CreateDirectory(tree.Root);
        tree.Copy(_model, _files);
        tree.Prune(_files);
        foreach (var stage in options.Stages)
        {
            if (await tree.Restore(stage.Library, LongestBuild, stop) is { Succeeded: false } failed)
                throw new MutantsException($"The packages cannot be restored in {tree.Root}:\n{failed.LastLines(5)}");
        }

        return tree;
    }

    async Task<MutantResult> Try(Tree tree, Mutant mutant, string source, MutantResult? known, CancellationToken stop)
    {
        var watch = Stopwatch.StartNew();
        var result = new MutantResult(mutant.Name, mutant.Hash, source, null, known?.Stages ?? []);
        if (Check(tree, [mutant]) is [var (_, why)]) return Failed(result, "does not apply", why);
        var changed = tree.With(mutant);
        try
        {
            var builtIn = _combined?.Has(mutant) == true ? _combined.Tree : tree;
            var isSeen = false;
            if (builtIn == tree)
            {
                foreach (var (file, text) in changed) await File.WriteAllTextAsync(tree.PathOf(file), text, stop);
                var build = await tree.BuildLibrary(mutant.Library, Left(), stop);
                if (build.OutOfTime) return OutOfTime(result, watch.Elapsed);
                if (!build.Succeeded) return Failed(result, "does not build", build.LastLines(8));
                isSeen = !tree.SurfaceOf(mutant.Library).AsSpan().SequenceEqual(_model.SurfaceOf(mutant.Library));
            }

            var stages = StagesOf(mutant).Where(stage => known is null || !IsDecided(known, stage))
                .OrderBy(stage => results.CaughtBy(mutant, stage) is null);
            foreach (var stage in stages)
            {
                if (options.FirstCatch && result.IsCaught) break;
                if (!isSeen)
                {
                    tree.CopyTests(_model, stage.Project);
                    tree.PlaceLibrary(builtIn, mutant.Library, stage.Project);
                }
                else
                {
                    var tests = await tree.BuildTests(stage.Project, Left(), stop);
                    if (tests.OutOfTime) return OutOfTime(result, watch.Elapsed);
                    if (!tests.Succeeded) return Failed(result, $"{stage.Project} does not build with it", tests.LastLines(8));
                }

                var verdict = await stage.Run(tree, mutant, results.CaughtBy(mutant, stage), Left(), stop);
                result.Stages[stage.Name] = new StageResult(Hash([.. stage.TestFolders]), verdict);
            }

            return result;
        }
        finally
        {
            tree.Copy(_model, [.. changed.Keys]);
        }

        TimeSpan Left() => options.Budget is { } budget ? budget - watch.Elapsed : Unbounded;
    }

    static MutantResult Failed(MutantResult result, string what, string why) => result with { Error = $"{what}: {why}", Stages = [] };

    MutantResult OutOfTime(MutantResult result, TimeSpan took)
    {
        foreach (var stage in options.Stages)
            result.Stages.TryAdd(stage.Name, new StageResult("", new Verdict(Outcome.Undecided, "out of time", null, took.TotalSeconds)));
        return result;
    }
}
