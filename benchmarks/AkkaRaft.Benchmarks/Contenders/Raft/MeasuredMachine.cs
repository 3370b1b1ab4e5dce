using Akka.Actor;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Contenders.Raft;

/// <summary>Counts the CPU time of a state machine: its handlers, and all that the library does around them.</summary>
/// <remarks>
/// The machine handles one message at a time, but on any thread of a pool that the whole node shares. So no thread's
/// total would be the machine's, and the clock is read around each message instead.
/// </remarks>
internal abstract class MeasuredMachine : TransactionalStateMachine
{
    static long s_nanoseconds;

    /// <summary>The total of all such machines in this process.</summary>
    public static double CpuSeconds => Interlocked.Read(ref s_nanoseconds) / 1e9;

    protected sealed override bool AroundReceive(Receive receive, object message)
    {
        var began = ThreadCpu.Nanoseconds;
        try
        {
            return base.AroundReceive(receive, message);
        }
        finally
        {
            Interlocked.Add(ref s_nanoseconds, ThreadCpu.Nanoseconds - began);
        }
    }
}
