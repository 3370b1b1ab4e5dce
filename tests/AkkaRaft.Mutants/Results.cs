using System.Text.Json;

namespace AkkaRaft.Mutants;

/// <summary>Lets an interrupted run resume. tests/mutants/results.json has what this machine has not tried.</summary>
internal sealed class Results
{
    static readonly JsonSerializerOptions Format = new() { WriteIndented = true };

    readonly string _file;
    readonly SortedDictionary<string, MutantResult> _results;

    public Results(string file, string kept, IReadOnlyList<Mutant> mutants)
    {
        _file = file;
        _results = Read(kept);
        foreach (var (name, result) in Read(file))
        {
            var isOfThisPatch = mutants.Any(mutant => mutant.Name == name && mutant.Hash == result.Patch);
            if (isOfThisPatch || !_results.ContainsKey(name)) _results[name] = result;
        }
    }

    static SortedDictionary<string, MutantResult> Read(string file) =>
        File.Exists(file) ? JsonSerializer.Deserialize<SortedDictionary<string, MutantResult>>(File.ReadAllText(file), Format)! : [];

    public void Keep(string file, IReadOnlyList<Mutant> mutants)
    {
        lock (_results)
        {
            var known = _results.Where(result => mutants.Any(mutant => mutant.Name == result.Key)).ToDictionary();
            File.WriteAllText(file, JsonSerializer.Serialize(new SortedDictionary<string, MutantResult>(known), Format) + "\n");
        }
    }

    public MutantResult? Of(Mutant mutant, string source)
    {
        lock (_results)
            return _results.TryGetValue(mutant.Name, out var known) && known.Patch == mutant.Hash && known.Source == source ? known : null;
    }

    /// <summary>Whatever the source was.</summary>
    public MutantResult? Newest(Mutant mutant)
    {
        lock (_results) return _results.TryGetValue(mutant.Name, out var known) && known.Patch == mutant.Hash ? known : null;
    }

    /// <summary>As it is now, or before its patch was rewritten.</summary>
    public bool WasCaught(Mutant mutant)
    {
        lock (_results) return _results.TryGetValue(mutant.Name, out var known) && known.IsCaught;
    }

    /// <summary>What caught it last in this stage, whatever source and patch were; null if nothing did.</summary>
    public string? CaughtBy(Mutant mutant, Stage stage)
    {
        lock (_results)
        {
            var verdict = _results.GetValueOrDefault(mutant.Name)?.Stages.GetValueOrDefault(stage.Name)?.Verdict;
            return verdict is { Outcome: Outcome.Caught } ? verdict.By : null;
        }
    }

    public void Add(MutantResult result)
    {
        lock (_results)
        {
            _results[result.Name] = result;
            Directory.CreateDirectory(Path.GetDirectoryName(_file)!);
            var fresh = _file + ".new";
            File.WriteAllText(fresh, JsonSerializer.Serialize(_results, Format));
            File.Move(fresh, _file, overwrite: true);
        }
    }
}
