using AkkaRaft.Consensus;
using AkkaRaft.Node;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Node;

/// <summary>A heap with a limit of 1,000 bytes.</summary>
public sealed class HeapGaugeTests
{
    readonly FakeTimeProvider _time = new();
    readonly Heap _heap = new();
    readonly HeapGauge _gauge;

    public HeapGaugeTests() => _gauge = new HeapGauge(_heap, _time);

    [Fact]
    public void A_heap_below_the_thresholds_is_never_collected()
    {
        (_heap.Data, _heap.Garbage) = (300, 250);

        for (var i = 0; i < 100; i++) Read(seconds: 60).IsHeapHigh.ShouldBeFalse();

        _heap.Requests.ShouldBeEmpty();
    }

    [Fact]
    public void Garbage_does_not_count()
    {
        (_heap.Data, _heap.Garbage) = (300, 500);

        Read().IsHeapHigh.ShouldBeFalse();
        Read().IsHeapHigh.ShouldBeFalse();
        _heap.Requests.ShouldBe([false]);
        _heap.EndCollection();

        Read().ShouldBe(new RaftResources(300, 1000, 0, 0));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_negative_sample_of_the_runtime_is_neither_reported_nor_kept(bool isCollected)
    {
        _heap.Data = 100;
        if (isCollected) _heap.EndCollection();

        _heap.Miscount = -150;
        Read().HeapBytes.ShouldBe(100);
        _heap.Miscount = 0;

        Read().HeapBytes.ShouldBe(100);
    }

    [Fact]
    public void Close_to_the_limit_it_does_not_wait_for_a_background_collection()
    {
        _heap.Data = 780;
        Read();

        _heap.Data = 860;

        Read().IsHeapFull.ShouldBeTrue();
        _heap.Requests.ShouldBe([false, true]);
    }

    [Fact]
    public void A_heap_just_below_a_threshold_is_not_collected_for_a_little_garbage()
    {
        _heap.Data = 740;
        _heap.EndCollection();
        _heap.Garbage = 20;

        Read().HeapBytes.ShouldBe(740);

        _heap.Requests.ShouldBeEmpty();
    }

    [Fact]
    public void A_full_heap_is_collected_again_although_nothing_is_allocated()
    {
        _heap.Data = 800;
        _heap.EndCollection();
        Read().IsHeapFull.ShouldBeTrue();
        (_heap.Data, _heap.Garbage) = (400, 400);

        Read();
        _heap.Requests.ShouldBeEmpty();
        Read(seconds: 1);
        _heap.Requests.ShouldBe([false]);
        _heap.EndCollection();

        Read().HeapBytes.ShouldBe(400);
    }

    [Theory]
    [InlineData(0, 0, 64, 768, 64)]
    [InlineData(8192, 0, 64, 768, 64)]
    [InlineData(2048, 0, 64, 256, 64)]
    [InlineData(384, 0, 64, 48, 24)]
    [InlineData(384, 24, 64, 24, 12)]
    [InlineData(8192, 24, 64, 24, 64)]
    [InlineData(384, 100, 64, 100, 64)]
    [InlineData(384, 0, 100, 1200, 100)]
    public void The_limits_of_the_log_follow_a_small_heap_unless_they_are_raised(
        long heap, long maxLog, long interval, long log, long buffer)
    {
        var options = ResourceWatch.FitToHeap(
            new CoreOptions { MaxLogBytes = maxLog << 20, SnapshotBytes = interval << 20 }, heap << 20);

        ((long)options.LogLimit, options.SnapshotBytes).ShouldBe((log << 20, buffer << 20));
    }

    [Theory, InlineData(0, 0, 64), InlineData(8192, 0, 64), InlineData(384, 0, 4), InlineData(384, 24, 2)]
    public void Entries_that_a_follower_has_not_applied_get_their_share_of_a_small_log(
        long heap, long maxLog, long unapplied) =>
        ResourceWatch.FitToHeap(new CoreOptions { MaxLogBytes = maxLog << 20 }, heap << 20).MaxUnappliedBytes
            .ShouldBe(unapplied << 20);

    RaftResources Read(double seconds = 0.1)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return _gauge.Read();
    }

    sealed class Heap : IHeap
    {
        long _afterFull;
        long _collections;

        public long Data { get; set; }

        public long Garbage { get; set; }

        /// <summary>The runtime's error in the bytes that are in use.</summary>
        public long Miscount { get; set; }

        /// <summary>Whether each requested collection was to block.</summary>
        public List<bool> Requests { get; } = [];

        public HeapSample Sample() => new(1000, Data + Garbage + Miscount, Data + Garbage, _afterFull, _collections);

        public void Collect(bool blocks)
        {
            Requests.Add(blocks);
            if (blocks) EndCollection();
        }

        public void EndCollection() => (_afterFull, Garbage, _collections) = (Data, 0, _collections + 1);
    }
}
