using System.IO.Hashing;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using AkkaRaft.TestKit.Invariants;
using Google.Protobuf;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Reports a node's evaluations of transactions to the invariants, and hashes its tables for them.</summary>
internal sealed class TransactionWatcher(SimulatedWorld world, SimulatedNode node)
{
    static readonly (string Name, Func<StoredTable, IEnumerable<Row>> Read)[] Ways =
    [
        ("scans", table => table.Rows.Scan(KeyRange.All)),
        ("seeks", table => table.Rows.Seek(KeyRange.All)),
        ("images", table => table.Rows.Freeze().Scan()),
        ("lookups", table => table.Uncommitted.Peek().Scan().Concat(table.Rows.Peek().Scan())
            .DistinctBy(row => Convert.ToHexString(row.Key)).Select(row => table.Rows.Find(row.Key))
            .Where(row => row.Exists)),
    ];

    ReplicaImage? _before;
    bool _keptWrites;
    IReadOnlyList<IndexImage> _indexes = [];
    bool _hasReadRecord;

    public void OnBegins() => (_before, _indexes, _hasReadRecord) = (Image(), node.View.Indexes(), false);

    public void OnHandlerFound(bool isCommand)
    {
        var (versions, state) = (node.Machine!.Definition.Versions, node.Machine.Replicated);
        // Once for each batch, and not from a disk that may be corrupt.
        var readsRecord = isCommand && !_hasReadRecord && _before is not null;
        _hasReadRecord |= readsRecord;
        var setting = new HandlerSetting(state.Version, versions.Newest, readsRecord ? Unrecorded(node.Machine) : null);
        foreach (var invariant in node.History.Invariants) invariant.OnRunBegins(node.View, setting, node.History.View);
    }

    public void OnEvaluated(EntryId entry, Proposal proposal, Payload payload, bool wasStopped)
    {
        var transaction = EvaluatedTransaction.Of(proposal, payload);
        node.History.View.Transactions.Add(entry, proposal.Stamp, payload,
            transaction with { Rows = Rows(transaction.Written) });
        foreach (var invariant in wasStopped ? node.History.Invariants : [])
            invariant.OnStopped(node.View, transaction, node.History.View);
        if (_indexes.Count == 0) return;
        foreach (var invariant in node.History.Invariants)
            invariant.OnTransaction(node.View, _indexes, node.History.View);
    }

    public void OnSteps(AgreementEntry entry) =>
        node.History.View.Transactions.Migrations.Add((entry, Rows(new HashSet<ulong>())));

    public void OnRead(string reader, FrozenView? view)
    {
        // Also once after the last kept write is gone, because the reader's own rollback may have removed it.
        var (hadWrites, state) = (_keptWrites, node.Machine!.Replicated);
        _keptWrites = node.Machine.Definition.Tables is { Kept.Transactions.Count: > 0 };
        if (!hadWrites) return;
        var reading = new TableReading(reader, state.Applied, written => Ways.Select(way =>
            (way.Name, Hash(ValuesAmong(written), way.Read, view))));
        foreach (var invariant in node.History.Invariants)
            invariant.OnTablesRead(node.View, reading, node.History.View);
    }

    public void OnEnded()
    {
        _keptWrites = true;
        if (_before is not { } before || Image() is not { } after) return;
        foreach (var invariant in node.History.Invariants)
            invariant.OnEvaluated(node.View, before, after, node.History.View);
    }

    /// <inheritdoc cref="NodeView.Rows" />
    /// <remarks>
    /// Any handler before a switch runs on each node, and so does a version step before format 7. Two releases may then
    /// store equal values as different bytes, so of the other rows only the keys count.
    /// </remarks>
    public ulong? Rows(IReadOnlySet<ulong> written) => Hash(ValuesAmong(written));

    Func<ulong, bool> ValuesAmong(IReadOnlySet<ulong> written) =>
        world.HasNextRelease && node.Machine!.Replicated.Version > 1 && !OnlyLeadersWrite
            ? written.Contains
            : _ => true;

    bool OnlyLeadersWrite => node.Machine!.Definition is { TransactionsSince: 1, Tables.HasTrackedTables: true };

    /// <summary>Whether a client's output is the value of a result, as far as its codec can tell.</summary>
    public static bool IsResult(IPayloadCodec codec, object? output, Payload? result)
    {
        if (output is null || result is null) return output is null && result is null;
        try
        {
            // A client in a node's process may have another release's type.
            return codec.Decode(result) is var value && (value.GetType() != output.GetType()
                || codec.Canonical(value).ToArray().AsSpan().SequenceEqual(codec.Canonical(output).Span));
        }
        catch (Exception unknown) when (unknown is PayloadUnreadableException or PayloadUnwritableException)
        {
            return true;
        }
    }

    static string? Unrecorded(RaftStateMachine machine)
    {
        var recorded = machine.Definition.Tables!.Record.Read();
        return machine.Replica.Trial.Schema.Tables
            .Where(one => !recorded.Contains(new RecordedSection(one.Table.Name, one.Section, SectionState.Latest)))
            .Select(one => one.Table.Name).FirstOrDefault();
    }

    ReplicaImage? Image()
    {
        if (Hash(_ => true) is not { } rows) return null;
        var sections = SnapshotLayout.Capture(node.Machine!.Replicated)
            .Aggregate(0UL, (hash, message) => XxHash3.HashToUInt64(message.ToByteArray(), (long)hash));
        return new ReplicaImage(rows, sections,
            world.Options.Fingerprint is null ? null : Fingerprints.Of(node, world.Options)?.State)
            { Applied = node.Machine.Replicated.Applied };
    }

    ulong? Hash(Func<ulong, bool> countsValue, Func<StoredTable, IEnumerable<Row>>? read = null,
        FrozenView? view = null)
    {
        var machine = node.Machine!;
        // The node itself must be the first to read a corrupt row.
        if (machine.Replica.Disk is not null && node.Corruption.HasHappened) return null;
        try
        {
            var hash = 0UL;
            foreach (var table in machine.Definition.Tables!.All.Select(live => view?.Of(live) ?? live))
            {
                // Pieces are no state: they come and go between two transactions.
                if (table.Name == MigrationPieces.Name) continue;
                foreach (var row in read?.Invoke(table) ?? table.Rows.Freeze().Scan())
                {
                    var key = EvaluatedTransaction.KeyOf(table.Name, row.Key);
                    hash += countsValue(key) ? XxHash3.HashToUInt64(row.Value.Span, (long)key) : key;
                }

                if (table.Rows.Count > 0) hash = StableHash.Mix(hash, (ulong)table.Rows.Count);
            }

            return hash;
        }
        catch (Exception closed) when (closed is IOException or InvalidDataException
            && machine.Replica.Disk is not null)
        {
            // The node is about to restart.
            return null;
        }
    }
}
