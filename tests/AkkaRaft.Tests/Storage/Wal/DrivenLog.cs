using System.Collections.Concurrent;
using System.Text;

namespace AkkaRaft.Tests.Storage.Wal;

/// <summary>Does what its journal's actor would do.</summary>
internal sealed class DrivenLog : IDisposable
{
    public static readonly SegmentLogOptions Sizes =
        new() { FirstSegment = 64 * 1024, LargestSegment = 256 * 1024, MovedAtOnce = 16 * 1024 };

    readonly BlockingCollection<Action> _rest = [];
    readonly SegmentLog _log;

    public DrivenLog(IDiskFolder folder, SegmentLogOptions? sizes = null)
    {
        SegmentLog? opened = null;
        Exception? refused = null;
        SegmentLog.Open(folder, sizes ?? Sizes, () => 1, _rest.Add,
            (log, failure) => (opened, refused) = (log, failure));
        while (opened is null && refused is null) _rest.Take()();
        _log = opened ?? throw refused!;
    }

    public EventStream this[ulong group, string name] => _log.Contents.Stream(group, name);

    public WalContents Contents => _log.Contents;

    public long NeededBytes =>
        _log.Contents.Streams.Sum(stream => stream.Events.ToArray().Sum(place => (long)place.Length));

    public void Name(ulong group, string owner) => _log.Name(group, owner);

    public void Add(ulong group, string name, string text) =>
        _log.Add(this[group, name], this[group, name].Requested + 1, 1, "", "", Encoding.ASCII.GetBytes(text));

    public void Write(ulong group, string name, string text)
    {
        Add(group, name, text);
        Write();
    }

    public void Delete(ulong group, string name, long to) => _log.Delete(this[group, name], to);

    public void Retire(WalSegment last) => _log.Retire(last.Number);

    public void Write() => TryWrite().ShouldBeNull();

    /// <summary>Returns why it failed.</summary>
    public Exception? TryWrite()
    {
        Exception? failed = null;
        var stored = false;
        _log.WhenStored(failure => (stored, failed) = (true, failure));
        for (_log.Write(); !stored; _log.Write()) _rest.Take()();
        return failed;
    }

    public void WriteAll()
    {
        while (_log.HasWork) _log.Write();
    }

    public string[] Read(ulong group, string name) => [.. this[group, name].Events.ToArray().Select(place =>
    {
        var bytes = new byte[place.Length];
        place.Segment.File.Read(bytes, place.Offset);
        WalRecord.TryRead(bytes, out var record).ShouldBeTrue();
        return Encoding.ASCII.GetString(EventRecord.Read(record).Payload);
    })];

    public void Dispose() => _log.Dispose();
}
