using System.Diagnostics;
using System.Globalization;
using System.Text;
using AkkaRaft.Storage;
using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.Simulator;

/// <summary>
/// Cuts the power under the real log, again and again: what was acknowledged must be there, and nothing else than what
/// was written.
/// </summary>
public sealed class PowerCuts
{
    const int Streams = 4;
    const int LivesOfALog = 60;

    static readonly SegmentLogOptions Sizes = new()
        { FirstSegment = 16 * 1024, LargestSegment = 64 * 1024, MovedAtOnce = 8 * 1024, LargeBatch = 6 * 1024 };

    readonly SimulationRandom _random;
    readonly SimulatedFolder _folder;
    readonly List<Action> _waiting = [];
    readonly Book[] _books = [.. Enumerable.Range(0, Streams)
        .Select(number => new Book((ulong)(number / 2) + 1, number % 2 == 0 ? "log" : "term"))];

    long _texts;

    PowerCuts(ulong seed)
    {
        _random = new SimulationRandom(seed, "power cuts");
        _folder = new SimulatedFolder(_random.For("disk"), _waiting.Add);
    }

    /// <summary>Cuts, and the events that were acknowledged before one and read after it.</summary>
    public static (long Cuts, long Events) Run(ulong firstSeed, long cuts, int threads, Action<string> tell)
    {
        var (done, events, seed) = (0L, 0L, (long)firstSeed - 1);
        var watch = Stopwatch.StartNew();
        Parallel.For(0, threads, _ =>
        {
            while (Interlocked.Read(ref done) < cuts)
            {
                var own = (ulong)Interlocked.Increment(ref seed);
                var (made, read) = Run(own);
                Interlocked.Add(ref events, read);
                var all = Interlocked.Add(ref done, made);
                if (all / 100_000 != (all - made) / 100_000)
                    tell(string.Create(CultureInfo.InvariantCulture,
                        $"{watch.Elapsed:mm\\:ss} {all} power cuts, {Interlocked.Read(ref events)} acknowledged events "
                        + $"read"));
            }
        });
        return (done, events);
    }

    /// <exception cref="InvalidOperationException">The log lost or invented something.</exception>
    public static (long Cuts, long Events) Run(ulong seed)
    {
        var run = new PowerCuts(seed);
        var (cuts, events) = (0L, 0L);
        try
        {
            for (var life = 0; life < LivesOfALog; life++)
            {
                events += run.Live();
                cuts += run.End() ? 1 : 0;
            }

            return (cuts, events);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"Seed {seed}: {failure.Message}", failure);
        }
    }

    /// <summary>Returns how many events were found at its beginning.</summary>
    long Live()
    {
        SegmentLog? log = null;
        Exception? refused = null;
        // A disk that fails at the start is tried again.
        var mayFail = _random.Chance(0.2);
        _folder.FailProbability = mayFail ? 0.02 : 0;
        SegmentLog.Open(_folder, Sizes, () => 7, Later, (opened, failure) => (log, refused) = (opened, failure));
        if (!Go(() => log is not null || refused is not null)) return 0;
        if (log is null)
        {
            Expect(mayFail, () => $"the log cannot be opened: {refused!.Message}");
            return 0;
        }

        var found = _books.Sum(book => book.Verify(log.Contents.Stream(book.Group, book.Name)));
        for (var turns = _random.Between(0, 40); turns > 0 && log.Failure is null; turns--)
        {
            if (_random.Chance(0.5)) Ask(log);
            if (_random.Chance(0.7)) log.Write();
            if (_random.Chance(0.7) && _waiting.Count > 0) RunNext();
        }

        if (log.Failure is null && _random.Chance(0.1)) CheckSpace(log);

        if (_random.Chance(0.1)) log.Dispose();
        return found;
    }

    /// <summary>When it has written all, the log takes at most twice what is needed, and four files.</summary>
    void CheckSpace(SegmentLog log)
    {
        _folder.FailProbability = 0;
        while (log.HasWork || _waiting.Count > 0)
        {
            log.Write();
            if (_waiting.Count > 0) RunNext();
        }

        var needed = log.Contents.Streams.Sum(stream => stream.Events.ToArray().Sum(place => (long)place.Length));
        Expect(_folder.Bytes <= (2 * needed) + (4 * Sizes.LargestSegment),
            () => $"the log takes {_folder.Bytes} bytes for {needed}");
    }

    void Ask(SegmentLog log)
    {
        var book = _books[_random.Between(0, Streams - 1)];
        var stream = log.Contents.Stream(book.Group, book.Name);
        if (_random.Chance(0.15) && stream.Requested > 0)
        {
            var to = stream.DeletedTo + _random.Between(0, (int)(stream.Requested - stream.DeletedTo));
            log.Delete(stream, to);
            book.Deleting(to);
            log.WhenStored(failure => book.Deleted(failure is null ? to : 0));
            return;
        }

        for (var count = _random.Between(1, 3); count > 0; count--)
        {
            var sequence = stream.Requested + 1;
            // Zeros are what a torn write leaves, too.
            var filler = _random.Chance(0.5) ? '.' : '\0';
            var text = Encoding.ASCII.GetBytes($"{++_texts}:"
                .PadRight(_random.Chance(0.1) ? _random.Between(100, 12_000) : _random.Between(5, 300), filler));
            log.Add(stream, sequence, 1, "m", "w", text);
            book.Writing(sequence, text);
            log.WhenStored(failure => book.Wrote(failure is null ? sequence : 0));
        }
    }

    /// <summary>Returns whether it was a power cut.</summary>
    bool End()
    {
        _waiting.Clear();
        var isCut = _random.Chance(0.9);
        if (isCut) CutPower();
        else _folder.Crash();
        return isCut;
    }

    /// <summary>
    /// Cuts the power, but never so that a file loses exactly one bit. That happens if the only lost sector had a
    /// single bit set. The file then has the same bytes as after a flipped bit in an acknowledged write, so the log
    /// must report corruption (docs/troubleshooting.md, "Limits of self-repair"), while this run treats any such
    /// report as a failure.
    /// </summary>
    void CutPower()
    {
        var unsynced = _folder.List().Select(_folder.Find).OfType<SimulatedFile>().Where(file => !file.IsDurable)
            .Select(file => (File: file, Written: file.Bytes.ToArray())).ToList();
        _folder.CutPower();
        foreach (var (file, written) in unsynced)
        {
            if (DifferInOneBit(file.Bytes, written)) file.WriteDurably(written);
        }
    }

    static bool DifferInOneBit(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        var at = first.CommonPrefixLength(second);
        return at < first.Length && int.IsPow2(first[at] ^ second[at])
            && first[(at + 1)..].SequenceEqual(second[(at + 1)..]);
    }

    /// <summary>Lets the disk work until then. False: the power is cut before.</summary>
    bool Go(Func<bool> until)
    {
        while (!until())
        {
            if (_random.Chance(0.05)) return false;
            RunNext();
        }

        return true;
    }

    void RunNext()
    {
        var next = _waiting[0];
        _waiting.RemoveAt(0);
        next();
    }

    void Later(Action rest) => _waiting.Add(rest);

    static void Expect(bool condition, Func<string> problem)
    {
        if (!condition) throw new InvalidOperationException(problem());
    }

    /// <summary>What was asked of a stream, and what was acknowledged.</summary>
    sealed class Book(ulong group, string name)
    {
        readonly Dictionary<long, byte[]> _written = [];

        long _stored;
        long _deleted;
        long _deleting;

        public ulong Group => group;

        public string Name => name;

        public void Writing(long sequence, byte[] text) => _written[sequence] = text;

        public void Wrote(long sequence) => _stored = Math.Max(_stored, sequence);

        public void Deleting(long to) => _deleting = Math.Max(_deleting, to);

        public void Deleted(long to) => _deleted = Math.Max(_deleted, to);

        /// <summary>The events found after the cut become the expected state.</summary>
        public long Verify(EventStream stream)
        {
            Expect(stream.Corruption is null, () => stream.Corruption!);
            Expect(stream.Highest >= _stored,
                () => $"{name}: event {_stored} was acknowledged, and {stream.Highest} is the last one");
            Expect(stream.DeletedTo >= _deleted && stream.DeletedTo <= Math.Max(_deleting, _deleted),
                () => $"{name}: deleted to {stream.DeletedTo}, was told {_deleted}, asked {_deleting}");
            Expect(stream.Events.Length == stream.Highest - stream.DeletedTo,
                () => $"{name}: {stream.Events.Length} events from {stream.DeletedTo} to {stream.Highest}");
            foreach (var place in stream.Events)
            {
                var bytes = new byte[place.Length];
                place.Segment.File.Read(bytes, place.Offset);
                Expect(WalRecord.TryRead(bytes, out var record),
                    () => $"{name}: event {place.Sequence} cannot be read");
                var read = EventRecord.Read(record);
                Expect(read.Sequence == place.Sequence && _written.TryGetValue(place.Sequence, out var text)
                    && read.Payload.SequenceEqual(text),
                    () => $"{name}: event {place.Sequence} is another one");
            }

            _stored = stream.Highest;
            (_deleted, _deleting) = (stream.DeletedTo, stream.DeletedTo);
            foreach (var gone in _written.Keys.Where(sequence => sequence > _stored || sequence <= _deleted).ToList())
                _written.Remove(gone);
            return stream.Events.Length;
        }
    }
}
