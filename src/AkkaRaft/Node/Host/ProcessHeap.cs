using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>The heap of this process. A simulation must not read it, or its runs would not repeat.</summary>
internal sealed class ProcessHeap : IHeap
{
    static readonly Lazy<HeapGauge> Shared = new(() =>
    {
        ExplainCrashes();
        return new HeapGauge(new ProcessHeap(), TimeProvider.System);
    });

    public static HeapGauge Gauge => Shared.Value;

    public HeapSample Sample()
    {
        var (any, blocking, background) = (GC.GetGCMemoryInfo(GCKind.Any), GC.GetGCMemoryInfo(GCKind.FullBlocking),
            GC.GetGCMemoryInfo(GCKind.Background));
        var full = blocking.Index > background.Index ? blocking : background;
        // Without a hard limit, which a container implies, the limit is the machine's memory.
        return new HeapSample(any.TotalAvailableMemoryBytes, GC.GetTotalMemory(forceFullCollection: false),
            any.HeapSizeBytes - any.FragmentedBytes, full.HeapSizeBytes - full.FragmentedBytes, full.Index);
    }

    public void Collect(bool blocks) => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocks);

    // Any thread may be the one that finds the heap full, and outside an actor that ends the process. The handler
    // should allocate nothing, so its writer and its text exist already.
    static void ExplainCrashes()
    {
        var (errors, text) = (Console.Error, $"The process has run out of memory. {ProcessFaults.MemoryAdvice}");
        AppDomain.CurrentDomain.UnhandledException += (_, ended) =>
        {
            if (ended.ExceptionObject is OutOfMemoryException) errors.WriteLine(text);
        };
    }
}
