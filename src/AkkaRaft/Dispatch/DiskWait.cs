namespace AkkaRaft.Dispatch;

/// <summary>
/// Brackets blocking disk I/O, so that the <see cref="WorkerPool"/> lets another thread take over at once.
/// </summary>
/// <remarks>
/// <c>DiskWait.Begin(); try { Sync(); } finally { DiskWait.End(); }</c>. Outside the pool both calls do nothing.
/// </remarks>
internal static class DiskWait
{
    public static void Begin() => WorkerPool.BeginWait();

    public static void End() => WorkerPool.EndWait();
}
