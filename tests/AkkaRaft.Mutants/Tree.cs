namespace AkkaRaft.Mutants;

/// <summary>A checkout, or a copy of one.</summary>
internal sealed class Tree(string root)
{
    const string Output = "bin/Release/net11.0";

    public string Root { get; } = root;

    // Listed once, at the first use: mutants change files, and add none.
    ILookup<(string Library, string Name), string> Sources => field ??= Directory
        .GetFiles(PathOf("src"), "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(Root, file).Replace('\\', '/'))
        .Where(file => !file.Contains("/obj/", StringComparison.Ordinal))
        .ToLookup(file => (file.Split('/')[1], Path.GetFileName(file)));

    public string PathOf(string relative) => Path.Combine(Root, relative);

    public string TestsOf(string project) => PathOf($"tests/{project}/{Output}/{project}.dll");

    /// <summary>While this is the same, other projects need not be built again.</summary>
    public byte[] SurfaceOf(string library) =>
        LibrarySurface.Read(PathOf($"src/{library}/obj/Release/net11.0/ref/{library}.dll"));

    public bool IsBuilt(string project) => File.Exists(TestsOf(project));

    /// <summary>Tracked and new files, whatever state the working tree is in.</summary>
    public async Task<IReadOnlyList<string>> Files(CancellationToken stop)
    {
        var listed = await Command.Run(
            Root, TimeSpan.FromMinutes(1), Quiet, stop, "git", "-c", "core.quotePath=off", "ls-files", "--cached", "--others", "--exclude-standard");
        if (!listed.Succeeded) throw new MutantsException($"git cannot list the files of {Root}: {listed.LastLines(3)}. Run it in a clone of the repository.");
        return [.. listed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(file => File.Exists(PathOf(file))).Distinct()];
    }

    /// <summary>Equal files keep their time, so that they are not built again.</summary>
    public void Copy(Tree from, IReadOnlyList<string> files)
    {
        foreach (var file in files)
        {
            var wanted = File.ReadAllBytes(from.PathOf(file));
            var place = PathOf(file);
            if (File.Exists(place) && File.ReadAllBytes(place).AsSpan().SequenceEqual(wanted)) continue;
            Directory.CreateDirectory(Path.GetDirectoryName(place)!);
            File.WriteAllBytes(place, wanted);
        }
    }

    /// <summary>The build would still compile source files that are gone.</summary>
    public void Prune(IReadOnlyList<string> files)
    {
        var known = files.ToHashSet(StringComparer.Ordinal);
        foreach (var folder in new[] { "src", "samples", "tests", "build" }.Select(PathOf).Where(Directory.Exists))
        {
            foreach (var file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
            {
                var name = Path.GetRelativePath(Root, file).Replace('\\', '/');
                if (!known.Contains(name) && !name.Split('/').Any(part => part is "bin" or "obj")) File.Delete(file);
            }
        }
    }

    public void CopyTests(Tree from, string project)
    {
        var source = Path.GetDirectoryName(from.TestsOf(project))!;
        var target = Path.GetDirectoryName(TestsOf(project))!;
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            var place = Path.Combine(target, Path.GetRelativePath(source, file));
            // A copy keeps the time of its original.
            if (File.GetLastWriteTimeUtc(place) == File.GetLastWriteTimeUtc(file)) continue;
            Directory.CreateDirectory(Path.GetDirectoryName(place)!);
            File.Copy(file, place, overwrite: true);
        }
    }

    public void PlaceLibrary(Tree from, string library, string project)
    {
        var target = Path.GetDirectoryName(TestsOf(project))!;
        foreach (var file in (string[])[$"{library}.dll", $"{library}.pdb"])
            File.Copy(from.PathOf($"src/{library}/{Output}/{file}"), Path.Combine(target, file), overwrite: true);
    }

    /// <summary>Found by its name alone, since files move. Throws unless one file of its library has that.</summary>
    public string SourceOf(SourceChange change)
    {
        var found = Sources[(change.Library, change.File)].ToList();
        return found is [var file]
            ? file
            : throw new DoesNotApplyException($"{change.Library} has {found.Count} files of the name {change.File}.");
    }

    /// <summary>The changed files, by path.</summary>
    public IReadOnlyDictionary<string, string> With(Mutant mutant) => mutant.Changes
        .Select(change => (Path: SourceOf(change), Change: change))
        .ToDictionary(file => file.Path, file => file.Change.ApplyTo(File.ReadAllText(PathOf(file.Path))));

    /// <summary>Once: no mutant changes what the library is built with.</summary>
    public Task<CommandResult> Restore(string library, TimeSpan time, CancellationToken stop) => Command.Run(
        Root, time, Quiet, stop, "dotnet", "restore", $"src/{library}", "-m:1", "-nodeReuse:false", "-v:quiet");

    /// <summary>Without XML documentation and nullable warnings, which slow it down and change no code.</summary>
    public Task<CommandResult> BuildLibrary(string library, TimeSpan time, CancellationToken stop) => Build(
        $"src/{library}", time, stop, "--no-restore", "-p:GenerateDocumentationFile=false", "-p:Nullable=annotations");

    public Task<CommandResult> BuildTests(string project, TimeSpan time, CancellationToken stop) => Build($"tests/{project}", time, stop);

    // Without analyzers, which take longer than the compiler. Warnings are errors as always.
    Task<CommandResult> Build(string project, TimeSpan time, CancellationToken stop, params string[] more) => Command.Run(
        Root, time, Quiet, stop, "dotnet",
        [
            "build", project, "-c", "Release", .. more, "-m:1", "-nodeReuse:false", "-v:quiet",
            $"-p:UseSharedCompilation={SharesCompiler}", "-p:RunAnalyzers=false",
        ]);

    // Only on request, as by ./build.sh test: the compiler server outlives the build.
    static bool SharesCompiler => Environment.GetEnvironmentVariable("UseSharedCompilation") == "true";

    static IReadOnlyDictionary<string, string> Quiet { get; } = new Dictionary<string, string>();
}
