using System.Buffers;
using AkkaRaft.Benchmarks.Contenders.Libraries;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace AkkaRaft.Benchmarks.Contenders.DotNext;

/// <summary>A command is four bytes of key, then the value.</summary>
internal sealed class StoredValues(DirectoryInfo location) : SimpleStateMachine(location)
{
    readonly SnapshotSchedule _snapshots = new();
    readonly KeptValues _values = new();

    public KeptValues Values => _values;

    protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        // A new leader's first entry is empty.
        if (entry.TryGetPayload(out var payload) && !payload.IsEmpty)
        {
            var command = new SequenceReader<byte>(payload);
            if (!command.TryReadLittleEndian(out int key))
                throw new InvalidDataException($"Entry {entry.Index} has no key.");
            _values[key] = command.UnreadSequence.ToArray();
        }

        return ValueTask.FromResult(_snapshots.IsDueAfter(payload.Length));
    }

    protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) =>
        writer.Invoke(_values.ToBytes(), token);

    protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token) =>
        _values.Restore(await File.ReadAllBytesAsync(snapshotFile.FullName, token));
}
