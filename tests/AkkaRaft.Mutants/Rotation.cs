using System.Globalization;

namespace AkkaRaft.Mutants;

/// <summary>CI tries another mutant with each commit. A commit always gets the same one.</summary>
internal static class Rotation
{
    public static async Task<Mutant> Pick(Tree repository, IReadOnlyList<Mutant> mutants, CancellationToken stop)
    {
        var counted = await Command.Run(
            repository.Root, TimeSpan.FromMinutes(1), new Dictionary<string, string>(), stop, "git", "rev-list", "--count", "HEAD");
        var commits = counted.Succeeded ? long.Parse(counted.Output.Trim(), CultureInfo.InvariantCulture) : 0;
        var index = (int)(commits % mutants.Count);
        Report.Say($"mutant {index + 1} of {mutants.Count} (commit {commits}): {mutants[index].Name}");
        Report.Say($"  {mutants[index].Broken} Rule: {mutants[index].Rule}");
        return mutants[index];
    }
}
