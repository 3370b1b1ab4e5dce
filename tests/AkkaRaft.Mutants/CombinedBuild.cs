namespace AkkaRaft.Mutants;

/// <summary>
/// Libraries that contain many mutants at once, as <see cref="CombinedSource"/> writes them. Compiling the main library
/// takes several times as long as the test that catches a typical mutant, so a run compiles it once where it can.
/// </summary>
internal sealed class CombinedBuild(Tree tree, IReadOnlyList<Mutant> included)
{
    /// <summary>Where the libraries are built.</summary>
    public Tree Tree => tree;

    /// <summary>The mutants that these libraries lack need a build of their own.</summary>
    public bool Has(Mutant mutant) => included.Contains(mutant);

    /// <param name="model">The source without mutants.</param>
    /// <param name="tree">A restored copy of the model, which keeps the combined source afterwards.</param>
    public static async Task<CombinedBuild> Of(
        Tree model, Tree tree, IReadOnlyList<Mutant> mutants, TimeSpan longestBuild, CancellationToken stop)
    {
        var changes = mutants.Except(Hunt.Check(model, mutants).Select(broken => broken.Mutant))
            .ToDictionary(mutant => mutant, model.With);
        var sources = changes.Values.SelectMany(files => files.Keys).Distinct()
            .ToDictionary(file => file, file => new CombinedSource(File.ReadAllText(model.PathOf(file))));
        var included = changes.Keys
            .Where(mutant => changes[mutant].All(file => sources[file.Key].CanHold(file.Value))).ToList();

        while (await Build() is { } failed)
        {
            // Its own build will say whether such a mutant is broken, or only does not fit in with the others. An error
            // of a whole member, such as a missing return, names only the file.
            bool HasErrorIn(string name) => failed.Output.Contains($"{name}(", StringComparison.Ordinal);
            if (included.RemoveAll(mutant => HasErrorIn(mutant.Name)) == 0
                && included.RemoveAll(mutant => mutant.Changes.Any(change => HasErrorIn(change.File))) == 0)
                throw new MutantsException($"The combined mutants in {tree.Root} do not build:\n{failed.LastLines(8)}");
        }

        Report.Say($"{included.Count} mutants share one build, and {mutants.Count - included.Count} need their own");
        return new CombinedBuild(tree, included);

        async Task<CommandResult?> Build()
        {
            foreach (var (file, source) in sources)
            {
                var text = source.With(included.Where(mutant => changes[mutant].ContainsKey(file))
                    .Select(mutant => (mutant.Name, changes[mutant][file])));
                await File.WriteAllTextAsync(tree.PathOf(file), text, stop);
            }

            foreach (var library in included.Select(mutant => mutant.Library).Distinct())
            {
                if (await tree.BuildLibrary(library, longestBuild, stop) is { Succeeded: false } result) return result;
            }

            return null;
        }
    }
}
