using AkkaRaft.Storage;

namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// A folder that outlives its process. A power cut keeps any part of what was not synced: sectors, sizes and names.
/// </summary>
internal sealed class SimulatedFolder(SimulationRandom random, Action<Action> run) : IDiskFolder
{
    readonly SortedDictionary<string, SimulatedFile> _files = new(StringComparer.Ordinal);

    readonly SortedDictionary<string, SimulatedRows> _tables = new(StringComparer.Ordinal);

    // Names that the disk still has, or does not have yet.
    readonly SortedDictionary<string, SimulatedFile> _deleted = new(StringComparer.Ordinal);

    // For each file that is being created, the effect of a power cut.
    readonly SortedDictionary<string, Action> _making = new(StringComparer.Ordinal);

    public string Path { get; init; } = "simulated";

    /// <summary>Grows with each crash: nothing of an earlier incarnation reaches the disk any more.</summary>
    public int Incarnation { get; private set; }

    /// <summary>The probability that a write, a sync or the creation of a file fails.</summary>
    public double FailProbability { get; set; }

    /// <summary>The probability that one read of a file fails.</summary>
    public double ReadErrorProbability { get; set; }

    /// <summary>Whether a write that fails may first store any number of its bytes.</summary>
    public bool HasShortWrites { get; set; }

    /// <summary>Gets each file whose last write is durable: after a sync, or because a power cut has kept it.</summary>
    public Action<SimulatedFile> Synced { get; set; } = _ => { };

    /// <summary>Gets the name of each file that is replaced, durably, or deleted.</summary>
    public Action<string> Changed { get; init; } = _ => { };

    /// <summary>If set, it runs when the next <see cref="Replace"/> begins, which then fails.</summary>
    public Action? BeforeFailingReplace { get; set; }

    /// <summary>Counts syncs as writes, and what fails.</summary>
    public DiskCounters Counters { get; init; } = new();

    public long Bytes => _files.Values.Sum(file => (long)file.Length);

    public IReadOnlyList<string> List() => [.. _files.Keys, .. _tables.Keys];

    public SimulatedFile? Find(string name) => _files.GetValueOrDefault(name);

    /// <summary>The file of tables with this name; null if there is none.</summary>
    public SimulatedRows? FindRows(string name) => _tables.GetValueOrDefault(name);

    public IRowFile OpenRows(string name, RowFileMode mode)
    {
        if (mode == RowFileMode.Create) _tables.Add(name, new SimulatedRows(this, random));
        return new SimulatedRows.Handle(FindRows(name));
    }

    /// <summary>Removes a file permanently, as corruption does.</summary>
    public void Lose(string name)
    {
        _files.Remove(name);
        _tables.Remove(name);
    }

    public IDiskFile Open(string name) => _files.TryGetValue(name, out var file)
        ? new SimulatedFile.Handle(file)
        : throw new FileNotFoundException($"There is no simulated file {name}.");

    public void Create(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done)
    {
        if (_files.ContainsKey(name))
        {
            done(null, new IOException($"The simulated file {name} exists."));
            return;
        }

        var file = new SimulatedFile(this, (int)length);
        file.Write(head.Span, 0);
        _files[name] = file;
        _making[name] = () =>
        {
            // Not there yet, empty, or without its content.
            var fate = random.Between(0, 3);
            if (fate == 0) _files.Remove(name);
            else if (fate == 1) _files[name] = new SimulatedFile(this, 0);
            else if (fate == 2) _files[name] = new SimulatedFile(this, (int)length);
        };
        Run(() =>
        {
            if (Fails())
            {
                _making.Remove(name);
                _files.Remove(name);
                done(null, new IOException("The simulated disk failed to make a file."));
                return;
            }

            file.BeginSync();
            file.EndSync(isDurable: true);
            NamesAreDurable(name);
            done(new SimulatedFile.Handle(file), null);
        });
    }

    public void Replace(string name, ReadOnlyMemory<byte> content, Action<Exception?> done)
    {
        var bytes = content.ToArray();
        _making[name] = () => { };
        var isRefused = BeforeFailingReplace is not null;
        BeforeFailingReplace?.Invoke();
        BeforeFailingReplace = null;
        Run(() =>
        {
            var fails = isRefused || Fails();
            if (isRefused) Counters.Failed++;
            // The sync of the folder may fail after the rename.
            if (!fails || (!isRefused && random.Chance(0.5))) ReplaceNow(name, bytes);
            done(fails ? new IOException("The simulated disk failed to replace a file.") : null);
        });
    }

    public void Overwrite(string name, ReadOnlyMemory<byte> sector, Action<Exception?> done) => Run(() =>
    {
        var fails = Fails();
        if (Find(name) is { } file && (!fails || random.Chance(0.5))) file.WriteDurably(sector.Span);
        done(fails || Find(name) is null ? new IOException("The simulated disk failed to overwrite a file.") : null);
    });

    public void ReplaceNow(string name, ReadOnlySpan<byte> content)
    {
        var file = new SimulatedFile(this, content.Length);
        file.WriteDurably(content);
        _files[name] = file;
        NamesAreDurable(name);
        Changed(name);
    }

    public void Delete(string name)
    {
        if (_tables.Remove(name)) Changed(name);
        if (!_files.Remove(name, out var file)) return;
        _deleted[name] = file;
        Changed(name);
    }

    /// <summary>The process ends; the operating system still has what it wrote.</summary>
    public void Crash()
    {
        Incarnation++;
        foreach (var file in _files.Values) file.EndSync(isDurable: false);
        _making.Clear();
    }

    public void CutPower()
    {
        Incarnation++;
        foreach (var unfinished in _making.Values) unfinished();
        _making.Clear();
        foreach (var (name, file) in _deleted)
        {
            if (random.Chance(0.5)) _files.TryAdd(name, file);
        }

        _deleted.Clear();
        foreach (var file in _files.Values)
        {
            if (file.Cut(random)) Synced(file);
        }
    }

    public void Wipe()
    {
        Incarnation++;
        _files.Clear();
        _tables.Clear();
        _deleted.Clear();
        _making.Clear();
    }

    /// <summary>Runs an action after the disk's latency, unless the process ends before.</summary>
    internal void Run(Action what)
    {
        var incarnation = Incarnation;
        run(() =>
        {
            if (incarnation == Incarnation) what();
        });
    }

    internal void MayFailToRead()
    {
        if (ReadErrorProbability == 0 || !random.Chance(ReadErrorProbability)) return;
        Counters.ReadErrors++;
        throw new ReadErrorException($"The simulated disk failed to read a file of {Path}.");
    }

    internal int StoredOfFailed(int bytes) => HasShortWrites && bytes > 0 ? random.Between(0, bytes - 1) : 0;

    internal bool Fails()
    {
        var fails = FailProbability > 0 && random.Chance(FailProbability);
        if (fails) Counters.Failed++;
        return fails;
    }

    // The folder was synced with the new file.
    void NamesAreDurable(string made)
    {
        _making.Remove(made);
        _deleted.Clear();
    }
}
