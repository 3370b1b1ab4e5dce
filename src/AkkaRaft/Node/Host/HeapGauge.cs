namespace AkkaRaft.Node;

/// <summary>What the garbage collector knows without collecting.</summary>
/// <param name="Limit">The most that the heap may have.</param>
/// <param name="InUse">The bytes of all objects, with garbage.</param>
/// <param name="AfterAny">The bytes that the last collection has left, with the garbage of older generations.</param>
/// <param name="AfterFull">The bytes that the last full collection has left.</param>
/// <param name="FullNumber">Identifies that collection; 0 before the first.</param>
internal readonly record struct HeapSample(long Limit, long InUse, long AfterAny, long AfterFull, long FullNumber);

/// <summary>A garbage-collected heap.</summary>
internal interface IHeap
{
    HeapSample Sample();

    /// <summary>Has all generations collected, in the background unless it <paramref name="blocks"/>.</summary>
    void Collect(bool blocks);
}

/// <summary>Measures a heap without its garbage. All nodes of a process share one gauge.</summary>
/// <remarks>
/// Only a full collection tells data from garbage, and the runtime may not run one until the heap is nearly exhausted.
/// So the gauge asks for one in two cases: the heap may have crossed a threshold of <see cref="RaftResources"/>, or it
/// is above one and may have shrunk. A heap that stays below the thresholds costs no collection.
/// </remarks>
internal sealed class HeapGauge(IHeap heap, TimeProvider time)
{
    /// <summary>A full heap is measured again after a second for each such part of it, which bounds the cost.</summary>
    const double BytesPerSecond = 64 * 1024 * 1024;

    static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>The runtime may ignore a request for a background collection, so it is repeated.</summary>
    static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(1);

    readonly Lock _gate = new();
    RaftResources _reading = RaftResources.Unknown;
    long _fullNumber;
    TimeSpan _measuredAt;
    TimeSpan _nextSample;
    TimeSpan _nextRequest;

    /// <summary>The heap and its limit. It is cheap, and must be called often, because it starts collections.</summary>
    public RaftResources Read()
    {
        lock (_gate)
        {
            var now = time.GetElapsedTime(0);
            if (now < _nextSample) return _reading;
            _nextSample = now + SampleInterval;
            var sample = Adopt(heap.Sample(), now);
            var hasGrown = MayHaveCrossed(sample);
            // Writes go on during a background collection, and this close to the limit they could use up the rest.
            var blocks = hasGrown && sample.InUse >= 0.85 * sample.Limit;
            if (!blocks && !((hasGrown || MayHaveShrunk(now)) && now >= _nextRequest)) return _reading;
            _nextRequest = now + RequestInterval;
            heap.Collect(blocks);
            Adopt(heap.Sample(), now);
            return _reading;
        }
    }

    static int LevelOf(RaftResources heap) => heap.IsHeapFull ? 2 : heap.IsHeapHigh ? 1 : 0;

    HeapSample Adopt(HeapSample sample, TimeSpan now)
    {
        // The runtime sometimes counts too few bytes, even fewer than none (dotnet/runtime#106712). The minimum below
        // would keep that until the next full collection, and a status with a negative size cannot be sent.
        if (sample.InUse < 0) sample = sample with { InUse = sample.AfterAny };
        var bytes = _reading.HeapBytes;
        if (sample.FullNumber != _fullNumber)
            (bytes, _fullNumber, _measuredAt, _nextRequest) = (sample.AfterFull, sample.FullNumber, now, now);
        // A young process has had no full collection. Its garbage may count as long as that alarms nobody.
        else if (_fullNumber == 0 && !new RaftResources(sample.InUse, sample.Limit, 0, 0).IsHeapHigh)
            bytes = sample.InUse;
        // A background collection also keeps what was allocated while it ran.
        _reading = new RaftResources(Math.Min(bytes, sample.InUse), sample.Limit, 0, 0);
        return sample;
    }

    // Most new objects die young, so up to a tenth of the limit waits for the next collection of any kind. The least
    // growth keeps a heap just below a threshold from being collected all the time.
    bool MayHaveCrossed(HeapSample sample)
    {
        var most = Math.Max(sample.AfterAny, sample.InUse - (sample.Limit / 10));
        return LevelOf(_reading with { HeapBytes = most }) > LevelOf(_reading)
            && most - _reading.HeapBytes >= sample.Limit / 32;
    }

    // Deleting rows allocates too little to cause a collection. That is urgent only while commands are refused.
    bool MayHaveShrunk(TimeSpan now) => _reading.IsHeapHigh && (now - _measuredAt).TotalSeconds
        >= Math.Max(1, _reading.HeapBytes / BytesPerSecond) * (_reading.IsHeapFull ? 1 : 10);
}
