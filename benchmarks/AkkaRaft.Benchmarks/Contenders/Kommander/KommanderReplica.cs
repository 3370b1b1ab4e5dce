using System.Buffers.Binary;
using System.Threading.Channels;
using AkkaRaft.Benchmarks.Contenders.Libraries;
using Kommander;
using Kommander.Data;

namespace AkkaRaft.Benchmarks.Contenders.Kommander;

/// <summary>Kommander leaves batching to the application, so writes that wait together become one proposal.</summary>
internal sealed class KommanderReplica : IReplica
{
    // Partition 0 is Kommander's own.
    const int Partition = 1;
    // Faster than 1 or 2, and as fast as 8. Smaller batches are slower.
    const int ProposalsInFlight = 4;
    // Far below its limit for a gRPC message.
    const int ProposalBytes = 1 << 20;

    readonly IRaft _node;
    readonly string _snapshotFile;
    readonly SnapshotSchedule _snapshots = new();
    readonly Channel<Write> _waiting = Channel.CreateUnbounded<Write>();
    Task _snapshot = Task.CompletedTask;

    public KommanderReplica(IRaft node, string snapshotFile)
    {
        (_node, _snapshotFile) = (node, snapshotFile);
        node.OnLogRestored += Apply;
        node.OnReplicationReceived += Apply;
        for (var proposer = 0; proposer < ProposalsInFlight; proposer++) _ = Propose();
    }

    public KeptValues Values { get; } = new();

    public ValueTask Replicate(byte[] command)
    {
        var write = new Write(command);
        _waiting.Writer.TryWrite(write);
        return new ValueTask(write.Task);
    }

    public async ValueTask ReadBarrier()
    {
        if (!await _node.ConfirmLeadershipAsync(Partition).ConfigureAwait(false)) throw new RefusedException();
    }

    public async ValueTask<NodeStanding> Standing() => !_node.IsInitialized ? NodeStanding.Lost
        : await _node.AmILeaderQuick(Partition) ? NodeStanding.Leads : NodeStanding.Follows;

    public bool IsRefusal(Exception problem) => problem is RefusedException;

    Task<bool> Apply(int partition, global::Kommander.Data.RaftLog entry)
    {
        if (partition == Partition && entry.LogData is { Length: >= sizeof(int) } command)
        {
            Values[BinaryPrimitives.ReadInt32LittleEndian(command)] = command[sizeof(int)..];
            if (_snapshots.IsDueAfter(command.Length) && _snapshot.IsCompleted) _snapshot = Task.Run(WriteSnapshot);
        }

        return Task.FromResult(true);
    }

    // Kommander leaves snapshots to the application. This is their cost; no run is long enough to need one.
    void WriteSnapshot()
    {
        using var file = File.Create(_snapshotFile);
        file.Write(Values.ToBytes());
        file.Flush(flushToDisk: true);
    }

    async Task Propose()
    {
        while (await _waiting.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            List<Write> batch = [];
            for (var bytes = 0; bytes < ProposalBytes && _waiting.Reader.TryRead(out var write);)
            {
                batch.Add(write);
                bytes += write.Command.Length;
            }

            // Another proposer was faster.
            if (batch.Count == 0) continue;
            try
            {
                RaftProposalEntry[] entries = [.. batch.Select(write => new RaftProposalEntry("put", write.Command))];
                var result = await _node.ReplicateEntries(Partition, entries).ConfigureAwait(false);
                if (!result.Success) throw new RefusedException();
                batch.ForEach(write => write.SetResult());
            }
            catch (Exception problem)
            {
                batch.ForEach(write => write.SetException(problem));
            }
        }
    }

    sealed class Write(byte[] command) : TaskCompletionSource
    {
        public byte[] Command => command;
    }

    sealed class RefusedException : Exception;
}
