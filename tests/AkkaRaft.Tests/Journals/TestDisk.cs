namespace AkkaRaft.Tests.Journals;

/// <summary>A real folder whose disk is full, fails or hangs when a test says so.</summary>
internal sealed class TestDisk(string path) : IDiskFolder
{
    readonly DiskFolder _folder = new(path);
    readonly ManualResetEventSlim _syncs = new(initialState: true);

    public string Path => path;

    /// <summary>The free space for new files.</summary>
    public long FreeBytes { get; set; } = long.MaxValue;

    public int FailingSyncs { get; set; }

    public bool FailingReads { get; set; }

    /// <summary>Files can be written, but none can be made.</summary>
    public bool IsFull { get; set; }

    /// <summary>Bytes that all files of the folder may take together.</summary>
    public long Size { get; set; } = long.MaxValue;

    /// <summary>Files that may still be made or replaced, and syncs that succeed: then the disk fails.</summary>
    public int IoQueue { get; set; } = int.MaxValue;

    public void HoldSyncs() => _syncs.Reset();

    public void LetSyncs() => _syncs.Set();

    public IReadOnlyList<string> List() => _folder.List();

    public IDiskFile Open(string name) => _folder.Open(name);

    public void Create(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done)
    {
        if (IsFull || (Size < long.MaxValue && List().Sum(LengthOf) + length > Size))
            done(null, new IOException("The disk is full."));
        else if (IoQueue-- > 0)
            _folder.Create(name, length, head,
                (file, failure) => done(file is null ? null : new TestFile(this, file), failure));
        else done(null, Failed());
    }

    /// <summary>The files that were only reserved.</summary>
    public List<string> Reserved { get; } = [];

    public void Reserve(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done)
    {
        Reserved.Add(name);
        _folder.Reserve(name, length, head, done);
    }

    public void Replace(string name, ReadOnlyMemory<byte> content, Action<Exception?> done)
    {
        if (IoQueue-- > 0) _folder.Replace(name, content, done);
        else done(Failed());
    }

    public void Overwrite(string name, ReadOnlyMemory<byte> sector, Action<Exception?> done) =>
        _folder.Overwrite(name, sector, done);

    public void ReplaceNow(string name, ReadOnlySpan<byte> content) => _folder.ReplaceNow(name, content);

    long LengthOf(string name) => new FileInfo(System.IO.Path.Combine(path, name)).Length;

    static IOException Failed() => new("The disk failed.");

    public void Delete(string name) => _folder.Delete(name);

    sealed class TestFile(TestDisk disk, IDiskFile file) : IDiskFile
    {
        public long Length => file.Length;

        public int Read(Span<byte> target, long offset) =>
            disk.FailingReads ? throw Failed() : file.Read(target, offset);

        public void Write(ReadOnlySpan<byte> bytes, long offset)
        {
            if (offset + bytes.Length > disk.FreeBytes) throw new IOException("The disk is full.");
            file.Write(bytes, offset);
        }

        public SyncResult? Sync(Action<SyncResult> later)
        {
            disk._syncs.Wait();
            if (disk.FailingSyncs-- > 0 || disk.IoQueue-- <= 0) return new SyncResult(Failed());
            return file.Sync(later);
        }

        public void Dispose() => file.Dispose();
    }
}
