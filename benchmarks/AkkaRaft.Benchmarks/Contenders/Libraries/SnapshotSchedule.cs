namespace AkkaRaft.Benchmarks.Contenders.Libraries;

/// <summary>Makes a library's state machine take snapshots as often as AkkaRaft does on average by default.</summary>
internal sealed class SnapshotSchedule
{
    const int Entries = 75_000;
    const int Bytes = 48 * 1024 * 1024;

    (int Entries, long Bytes) _sinceLast;

    /// <summary>Counts an applied entry, and says whether a snapshot follows it.</summary>
    public bool IsDueAfter(long bytes)
    {
        _sinceLast = (_sinceLast.Entries + 1, _sinceLast.Bytes + bytes);
        if (_sinceLast is { Entries: < Entries, Bytes: < Bytes }) return false;
        _sinceLast = default;
        return true;
    }
}
