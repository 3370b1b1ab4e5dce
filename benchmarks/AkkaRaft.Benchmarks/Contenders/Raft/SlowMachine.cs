using System.Diagnostics;

namespace AkkaRaft.Benchmarks.Contenders.Raft;

internal sealed record SlowCommand(int Microseconds) : IRaftCommand<long>;

internal sealed record SlowQuery(int Microseconds) : IRaftQuery<long>;

/// <summary>Its handlers keep a core busy for as long as each request says.</summary>
internal sealed class SlowMachine : MeasuredMachine
{
    public const string Name = "slow";

    public SlowMachine()
    {
        var count = Cell("count", 0L);
        Command<PutValue>(_ => { count.Value++; });
        Command((SlowCommand command) =>
        {
            Spin(command.Microseconds);
            return ++count.Value;
        });
        Query((SlowQuery query) =>
        {
            Spin(query.Microseconds);
            return count.Value;
        });
    }

    static void Spin(int microseconds)
    {
        var began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began).TotalMicroseconds < microseconds) Thread.SpinWait(1);
    }
}
