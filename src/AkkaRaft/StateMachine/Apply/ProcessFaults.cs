using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.StateMachine;

/// <summary>Distinguishes errors local to this process from a command's errors, which every node gets.</summary>
internal static class ProcessFaults
{
    public const string MemoryAdvice = "If the state has outgrown the memory, raise the process's memory limit, or "
        + "start the node with tables on disk: akka.raft.table-store = disk (docs/tables-on-disk.md).";

    /// <summary>What a leader needs at least, to evaluate and replicate a transaction of the largest size.</summary>
    const int WorkingBytes = 2 * TransactionScope.MaxBytes;

    [SuppressMessage("Usage", "CA2201", Justification = "Only its text is used.")]
    static readonly string NoAllocationTried = new OutOfMemoryException().Message;

    public static bool IsOutOfMemory(Exception? thrown) => thrown is not null
        && UserErrors.ChainOf(thrown).Any(cause => cause is OutOfMemoryException && IsLocal(cause));

    public static bool Includes(Exception thrown) => UserErrors.ChainOf(thrown).Any(IsLocal);

    /// <summary>
    /// Whether the process can go on after an allocation has failed. It can if one handler asked for too much, because
    /// that handler's objects are garbage now. It cannot if the state or a leak has filled the heap.
    /// </summary>
    public static bool HasMemory()
    {
        // After an ordinary collection the free space stays committed, and still counts against the heap's limit.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        try
        {
            GC.KeepAlive(GC.AllocateUninitializedArray<byte>(WorkingBytes));
            return true;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }

    // An array or a string that is longer than any process could have. The runtime refuses such a string with the
    // exception's default text, whereas the garbage collector reports a full heap with another text.
    static bool IsImpossibleSize(Exception thrown) => UserErrors.MessageOf(thrown) is var message
        && (message.StartsWith("Array dimensions", StringComparison.Ordinal)
            || (message == NoAllocationTried && thrown.TargetSite?.DeclaringType == typeof(string)));

    static bool IsLocal(Exception thrown) => thrown switch
    {
        OutOfMemoryException => !IsImpossibleSize(thrown),
        InsufficientExecutionStackException or ThreadInterruptedException
            or TypeLoadException or TypeInitializationException or MissingMemberException or BadImageFormatException
            or FileLoadException or InvalidProgramException or RaftInvariantException => true,
        // This is how the runtime reports a missing assembly.
        FileNotFoundException { FileName: { } name } when name.Contains(", Culture=", StringComparison.Ordinal) => true,
        _ => false,
    };
}
