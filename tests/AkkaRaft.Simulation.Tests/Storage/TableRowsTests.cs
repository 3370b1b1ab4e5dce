using System.Buffers.Binary;
using System.Collections.Immutable;
using AkkaRaft.StateMachine;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.Simulation.Tests.Storage;

/// <summary>One model for the rows of a table over SQLite, and over the file that the simulation uses.</summary>
public sealed class TableRowsTests : IDisposable
{
    const int Keys = 600;

    readonly DirectoryInfo _temp = Directory.CreateTempSubdirectory("akkaraft-rows-");
    readonly TableRows _rows = new();
    readonly List<(long Version, RowImage Image, ImmutableSortedDictionary<int, int> Model)> _held = [];
    ImmutableSortedDictionary<int, int> _model = ImmutableSortedDictionary<int, int>.Empty;
    TableFile? _file;
    long _version;

    public void Dispose()
    {
        _file?.Dispose();
        _temp.Delete(recursive: true);
    }

    public static IEnumerable<object[]> FilesAndSeeds =>
        from isReal in (bool[])[true, false]
        from seed in Enumerable.Range(1, (int)PropertyHunt.Seeds(1, 2))
        select new object[] { isReal, seed };

    [Theory, MemberData(nameof(FilesAndSeeds)), Trait("Category", "Properties"), Slow]
    public void Buffers_and_file_act_as_a_sorted_dictionary_and_old_versions_never_change(bool isReal, int seed)
    {
        var (random, file) = (new Random(seed), Open(isReal));
        for (var round = 0; round < 40; round++)
        {
            Change(random);
            var (part, changes) = _rows.BeginFlush(() => 1, [1]);
            var (version, flushed) = (new TableVersion(file, ++_version, [part]), _model);
            Change(random);
            // A flush may fail, and may be stored all the same.
            var fate = random.Next(6);
            if (fate > 0) Write(file, changes);
            Change(random);
            if (fate > 1) End(file, version, flushed);
            if (random.Next(4) == 0) Hold(file);
            if (_held.Count > 3) Release(file, random.Next(_held.Count));
            file.CollectGarbage().ShouldBeFalse();
            foreach (var (_, image, model) in _held) image.Scan().Select(Pair).ShouldBe(model);
        }
    }

    /// <summary>The rows of an installed snapshot are written under version 0.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public void A_purge_keeps_the_rows_of_its_version_although_a_later_flush_has_replaced_them(bool isReal)
    {
        IDiskFolder folder = isReal
            ? new DiskFolder(_temp.FullName)
            : new SimulatedFolder(new SimulationRandom(1, "rows"), run => run());
        using var file = folder.OpenRows(SnapshotNames.OfTables(1), RowFileMode.Create);
        foreach (var version in (int[])[0, 90])
            file.Write(version, [(1, RowOf(7, version))], () => null, failure => failure.ShouldBeNull());

        file.TryRewrite(73).ShouldBeTrue();

        List<Row> page = [];
        file.Read(1, KeyRange.All, version: 73, most: 10, page);
        ValueIn(page.ShouldHaveSingleItem()).ShouldBe(0);
    }

    [Fact]
    public void A_queue_does_not_skip_its_removed_rows_again_at_each_read()
    {
        var folder = new SimulatedFolder(new SimulationRandom(1, "rows"), run => run());
        var file = _file = new TableFile(1, folder, RowFileMode.Create, new TableCorruption(TimeProvider.System));
        for (var key = 0; key < 2000; key++) _rows.Put(RowOf(key, 0));
        Write(file, _rows.BeginFlush(() => 1, [1]).Changes);
        _rows.EndFlush(file);

        for (var key = 0; key < 2000; key++) Pair(_rows.Remove(_rows.Scan(KeyRange.All).First().Key)).Key.ShouldBe(key);

        folder.FindRows(SnapshotNames.OfTables(1))!.RowsRead.ShouldBeLessThan(2000 * 50);
    }

    [Fact]
    public void Ascending_lookups_follow_a_scan_that_neither_outlives_a_flush_nor_hides_a_failure()
    {
        var folder = new SimulatedFolder(new SimulationRandom(1, "rows"), run => run());
        var file = _file = new TableFile(1, folder, RowFileMode.Create, new TableCorruption(TimeProvider.System));
        for (var key = 0; key < 400; key += 2) _rows.Put(RowOf(key, 0));
        Write(file, _rows.BeginFlush(() => 1, [1]).Changes);
        _rows.EndFlush(file);
        var stored = folder.FindRows(SnapshotNames.OfTables(1))!;
        _rows.Put(RowOf(102, 5));
        var changes = _rows.BeginFlush(() => 1, [1]).Changes;

        for (var key = 0; key <= 100; key++) ValueIn(_rows.Find(KeyOf(key))).ShouldBe(key % 2 == 0 ? 0 : -1);
        stored.RowsRead.ShouldBeInRange(50, 200);

        _version++;
        Write(file, changes);
        _rows.EndFlush(file);
        ValueIn(_rows.Find(KeyOf(102))).ShouldBe(5);

        stored.Corrupt(position: 100, Corruption.FlippedBit);
        Should.Throw<InvalidDataException>(
            () => Enumerable.Range(103, 200).Count(key => _rows.Find(KeyOf(key)).Exists));
        ValueIn(_rows.Find(KeyOf(398))).ShouldBe(0);
    }

    [Fact]
    public void An_enumeration_that_outlives_a_flush_throws()
    {
        for (var key = 0; key < 2; key++) _rows.Put(RowOf(key, 0));
        using var rows = _rows.Scan(KeyRange.All).GetEnumerator();
        rows.MoveNext().ShouldBeTrue();

        _rows.BeginFlush(() => 1, [1]);

        Should.Throw<InvalidOperationException>(() => rows.MoveNext()).Message.ShouldContain("use Page");
    }

    [Fact]
    public void A_removed_row_counts_as_buffered_since_the_flush_copies_it()
    {
        var (file, large) = (Open(isReal: false), RowOf(0, 1));
        _rows.Put(large);
        Write(file, _rows.BeginFlush(() => 1, [1]).Changes);
        _rows.EndFlush(file);

        _rows.Remove(KeyOf(0));

        _rows.BufferedBytes.ShouldBeGreaterThan(large.Bytes.Length);
    }

    [Fact]
    public void One_read_of_an_old_version_does_not_pass_all_newer_rows()
    {
        using var file = new SqliteRowFile(Path.Combine(_temp.FullName, "rows"), RowFileMode.Create);
        file.Write(1, [(1, RowOf(5000, 0))], () => null, failure => failure.ShouldBeNull());
        file.Write(2, Enumerable.Range(0, 5000).Select(key => (1, RowOf(key, 0))), () => null,
            failure => failure.ShouldBeNull());
        List<Row> page = [];

        file.Read(1, KeyRange.All, version: 1, most: 10, page).ShouldBeTrue();

        page.Select(row => row.IsTombstone).ShouldBe(Enumerable.Repeat(true, 10));
    }

    static byte[] KeyOf(int number)
    {
        var key = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(key, number);
        return key;
    }

    // Some values take several pages of the file.
    static Row RowOf(int key, int value) =>
        Row.Of(KeyOf(key), 1, [.. KeyOf(value), .. new byte[value % 50 == 1 ? 70_000 : value % 7]]);

    static KeyValuePair<int, int> Pair(Row row) =>
        new(BinaryPrimitives.ReadInt32BigEndian(row.Key), BinaryPrimitives.ReadInt32BigEndian(row.Value.Span));

    static int ValueIn(Row row) => row.Exists ? Pair(row).Value : -1;

    TableFile Open(bool isReal) => _file = new TableFile(1,
        isReal ? new DiskFolder(_temp.FullName) : new SimulatedFolder(new SimulationRandom(1, "rows"), run => run()),
        RowFileMode.Create, new TableCorruption(TimeProvider.System));

    void Write(TableFile file, RowTree.Frozen changes) =>
        file.Write(_version, changes.Scan().Select(row => (1, row)), () => null, failure => failure.ShouldBeNull());

    void End(TableFile file, TableVersion version, ImmutableSortedDictionary<int, int> flushed)
    {
        file.PinLatest(version);
        file.EndReads();
        _rows.EndFlush(file);
        byte[][] messages = [[1], .. flushed.Select(pair => RowOf(pair.Key, pair.Value).Bytes)];
        var expected = new System.Buffers.ArrayBufferWriter<byte>();
        foreach (var message in messages) SnapshotFrames.Write(expected, message);
        version.Length.ShouldBe(expected.WrittenCount);
        version.Checksum.ShouldBe(messages.Aggregate(0UL, (sum, message) => sum + SnapshotChecksum.OfMessage(message)));
        var stream = new TableStream(version, 100);
        // The second half first, as a reader that goes back.
        foreach (var from in new[] { expected.WrittenCount / 2, expected.WrittenCount / 3, 0 })
            stream.Read(from, expected.WrittenCount - from).Span.SequenceEqual(expected.WrittenSpan[from..])
                .ShouldBeTrue();
    }

    void Hold(TableFile file)
    {
        file.Pin(_version, _version, [1]);
        _held.Add((_version, _rows.Freeze(_version), _model));
    }

    void Release(TableFile file, int place)
    {
        file.Unpin(_held[place].Version);
        _held.RemoveAt(place);
    }

    void Change(Random random)
    {
        for (var step = 0; step < 60; step++)
        {
            var (key, value) = (random.Next(Keys), random.Next(1000));
            if (value % 3 == 0) ValueIn(_rows.Find(KeyOf(key))).ShouldBe(_model.GetValueOrDefault(key, -1));
            ValueIn(_rows.Put(RowOf(key, value))).ShouldBe(_model.GetValueOrDefault(key, -1));
            _model = _model.SetItem(key, value);
        }

        // A run of removals, which scans learn to skip.
        foreach (var key in Enumerable.Range(random.Next(Keys), random.Next(90)))
        {
            ValueIn(_rows.Remove(KeyOf(key))).ShouldBe(_model.GetValueOrDefault(key, -1));
            _model = _model.Remove(key);
        }

        for (var scan = 0; scan < 20; scan++)
        {
            var (from, isDescending) = (random.Next(Keys), random.Next(2) == 0);
            var to = from + random.Next(200);
            var expected = _model.Where(pair => pair.Key >= from && pair.Key < to);
            _rows.Scan(new KeyRange(KeyOf(from), KeyOf(to), isDescending)).Select(Pair)
                .ShouldBe(isDescending ? expected.Reverse() : expected);
        }

        _rows.Count.ShouldBe(_model.Count);
    }
}
