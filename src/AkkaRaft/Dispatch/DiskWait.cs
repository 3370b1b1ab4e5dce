namespace AkkaRaft.Dispatch;

/// <summary>
/// Marks where one of the few threads may stand in the disk: meanwhile another one works at once, without patience.
/// </summary>
/// <remarks>
/// <c>DiskWait.Begin(); try { Sync(); } finally { DiskWait.End(); }</c>. On a thread of anybody else both do nothing.
/// </remarks>
internal static class DiskWait
{
    /// <summary>Right before the call that may wait.</summary>
    public static void Begin() => WorkerPool.BeginWait();

    /// <summary>Right after it, whatever came of it.</summary>
    public static void End() => WorkerPool.EndWait();
}
