using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Keeps <see cref="NodeContext.Resources"/> current, and warns in the log as the heap fills.</summary>
internal sealed class ResourceWatch(NodeContext context)
{
    readonly Throttle _high = new(TimeSpan.FromHours(1));
    readonly Throttle _full = new(TimeSpan.FromMinutes(10));

    /// <summary>Lowers the default limits of the log and of the write buffers to what a small heap can hold.</summary>
    /// <remarks>
    /// Commands that add nothing to the tables are never refused, but each of them adds to the log, on every node. So
    /// the log must fit into the quarter of the heap that a full group has left. It gets half of that; the rest is for
    /// the rows that a running snapshot keeps, for requests, and for the garbage collector. Groups that share a
    /// process divide that room with a lower limit, which the other defaults then follow.
    /// </remarks>
    public static CoreOptions FitToHeap(CoreOptions options, long heapLimit)
    {
        var (standard, room) = (new CoreOptions().LogLimit, heapLimit / 8);
        var log = options.MaxLogBytes > 0 ? options.MaxLogBytes : room;
        var isRaised = options.MaxLogBytes > 0 ? log > room : options.LogLimit > standard;
        if (heapLimit == 0 || room >= standard || isRaised) return options;
        return options with
        {
            MaxLogBytes = log, SnapshotBytes = Math.Min(options.SnapshotBytes, log / 2),
            // A follower that waits for its snapshot collects such entries.
            MaxUnappliedBytes = Math.Min(options.MaxUnappliedBytes, LogBudget.UnappliedShare(log)),
        };
    }

    /// <summary>Lowers the default limits of idempotency keys, the outbox and each feed in the same way.</summary>
    public static RaftSettings FitToHeap(RaftSettings settings, long heapLimit)
    {
        if (heapLimit == 0) return settings;
        var standard = RaftSettings.Default;
        if (settings.Get(SettingKeys.IdempotencyMaxBytes) == 0 && settings.TableStore != RaftTableStore.Disk)
            settings = settings.With(SettingKeys.IdempotencyMaxBytes,
                Math.Min(settings.IdempotencyMaxBytes, heapLimit / 4));
        if (settings.OutboxMaxBytes == standard.OutboxMaxBytes)
            settings = settings.With(SettingKeys.OutboxMaxBytes, Math.Min(settings.OutboxMaxBytes, heapLimit / 16));
        if (settings.FeedMaxBytes == standard.FeedMaxBytes)
            settings = settings.With(SettingKeys.FeedMaxBytes, Math.Min(settings.FeedMaxBytes, heapLimit / 16));
        return settings;
    }

    /// <summary>A process that runs out of memory may be unable to say why, so the node warns beforehand.</summary>
    public static void WarnIfTooLarge(NodeContext context, StoredSnapshot snapshot)
    {
        var loaded = context.Options.Resources() with { HeapBytes = snapshot.Length };
        if (!loaded.IsHeapHigh || context.Settings.TableStore == RaftTableStore.Disk) return;
        context.Log.Warning("node {0}: it loads a snapshot of {1} MiB into a heap of {2} MiB. {3}",
            context.Id, loaded.HeapBytes >> 20, loaded.HeapLimit >> 20, ProcessFaults.MemoryAdvice);
    }

    public void Measure()
    {
        var now = context.Resources = context.Options.Resources();
        if (!now.IsHeapHigh || !(now.IsHeapFull ? _full : _high).TryPass(context.Monotonic)) return;
        context.Log.Warning("node {0}: its process uses {1} MiB of a heap of {2} MiB, without garbage.{3} {4}",
            context.Id, now.HeapBytes >> 20, now.HeapLimit >> 20,
            now.IsHeapFull ? " A transactional leader now refuses commands that grow its state in memory." : "",
            context.Settings.TableStore == RaftTableStore.Disk
                ? "Its tables are on disk, so raise the memory limit, or find what else the process keeps."
                : $"Delete rows. {ProcessFaults.MemoryAdvice}");
    }
}
