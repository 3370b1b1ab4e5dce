namespace AkkaRaft.Build;

/// <summary>The verb <c>models</c>: checks the models of tests/models with Spin.</summary>
internal sealed class Models(Shell shell, Installer installer)
{
    const string Folder = "tests/models", Quick = "--quick";

    readonly TestResults _results = new("models");

    public async Task Run(string[] arguments)
    {
        var all = Directory.GetFiles(Folder, "*.pml").Order(StringComparer.Ordinal)
            .ToDictionary(file => Path.GetFileNameWithoutExtension(file));
        var names = arguments.Where(argument => argument != Quick).ToList();
        if (names.Find(name => !all.ContainsKey(name)) is { } unknown)
            throw BuildException.Usage($"there is no model '{unknown}'; there are {string.Join(", ", all.Keys)}");
        await installer.Provide(Needs.Spin);
        if (installer.Machine.Missing(Needs.Spin) is { } missing) throw new BuildException(1, $"models {missing}");

        var cases = all.Where(model => names.Count == 0 || names.Contains(model.Key))
            .Select(model => ModelCase.Of(model.Value))
            .SelectMany(ofModel => ofModel.Where(one => one.Bounds == ofModel[0].Bounds || !arguments.Contains(Quick)));
        // Two, because the largest searches take gigabytes each.
        await Parallel.ForEachAsync(cases, new ParallelOptions { MaxDegreeOfParallelism = 2 },
            async (one, _) => await Check(one));
        _results.Print();
    }

    async Task Check(ModelCase one)
    {
        // Spin writes the verifier and a violation's trail into the working folder.
        var folder = Path.Combine("artifacts", "models", $"{one}".Replace(' ', ','));
        Directory.CreateDirectory(folder);
        foreach (var file in (string[])[one.Model, Path.Combine(Folder, "rules.h")])
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);
        var constants = $"{one}".Split(' ').Skip(1).Select(constant => $"-D{constant}");
        using var output = new StringWriter();
        // Each step is atomic and shares state with all others, so partial-order reduction would save nothing.
        await shell.Run("sh",
        [
            "-c", "cd \"$0\" && exec spin \"$@\"", folder, .. constants, "-run", one.Without is null ? "-O2" : "-O1",
            "-DSAFETY", "-DNOFAIR", "-DNOREDUCE", "-DCOLLAPSE", "-DMEMLIM=6000", "-m1000000", "-n",
            Path.GetFileName(one.Model),
        ], output);
        await File.WriteAllTextAsync(Path.Combine(folder, "output.txt"), $"{output}");

        var (isRight, result) = one.Judge($"{output}");
        lock (_results)
        {
            Console.WriteLine($"{one}: {result}");
            if (isRight) _results.Pass();
            else _results.Fail($"{one}: {result}; see {folder}");
        }
    }
}
