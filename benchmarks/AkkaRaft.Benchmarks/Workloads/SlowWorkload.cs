using AkkaRaft.Benchmarks.Contenders.Raft;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>Commands whose handlers take a fixed time, and write one small row.</summary>
internal sealed class SlowWorkload(int microseconds) : IWorkload
{
    // The machine also counts the write with which the harness begins.
    long _commands = 1;

    public string Machine => SlowMachine.Name;

    public IEnumerable<object> Population() => [];

    public async Task Transact(RaftClient client)
    {
        await client.Propose(new SlowCommand(microseconds), Patience);
        Interlocked.Increment(ref _commands);
    }

    public async Task<List<string>> Check(RaftClient client)
    {
        var count = await client.Query(new SlowQuery(0), timeout: Patience);
        return count == _commands ? [] : [$"a count of {count} for {_commands} commands"];
    }
}
