using System.Buffers;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Deserializes transactions into rows of this replica's tables. It needs no application type.</summary>
internal sealed class TransactionReader(TableStore? tables)
{
    // Parsed targets by the hash of their bytes. A machine has few.
    readonly Dictionary<ulong, Target> _known = [];
    readonly List<Target> _targets = [];
    readonly List<StateWrite> _writes = [];
    readonly ArrayBufferWriter<byte> _expanded = new();

    // The target that was read last, which the next transaction usually has too.
    Target? _last;

    // Counts the calls of ForgetTables.
    long _generation = 1;

    /// <param name="payload">The payload of a transaction.</param>
    /// <returns>A transaction whose list of writes is valid until the next call.</returns>
    public Transaction Read(Payload payload)
    {
        if (!payload.IsIntact) throw WireChecks.Bad("the checksum of its transaction does not match");
        ForgetTables();
        return Read(payload.Bytes, withTables: true);
    }

    /// <summary>Call it if tables may have been dropped, renamed or restored since the last transaction.</summary>
    public void ForgetTables() => _generation++;

    /// <param name="bytes">A transaction whose checksum was verified.</param>
    /// <param name="withTables">False leaves out the writes to tables.</param>
    /// <returns>A transaction whose list of writes is valid until the next call.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public Transaction Read(ReadOnlyMemory<byte> bytes, bool withTables)
    {
        _targets.Clear();
        _writes.Clear();
        (MachineNote? cause, Payload? result, CommandFailure? failure, var isSkipped) = (null, null, null, false);
        RepeatedCommand? repeats = null;
        var fields = new MessageFields(CompressedTransaction.Expand(bytes, _expanded));
        while (fields.MoveNext())
        {
            switch (fields.Tag)
            {
                case TransactionTags.Cause:
                    cause = NoteFormat.Read(Parser<Proto.Note>.Read(fields.Bytes().Span));
                    break;
                case TransactionTags.Target:
                    _targets.Add(ReadTarget(fields.Bytes().Span));
                    break;
                case TransactionTags.Write:
                    var write = fields.Bytes();
                    if (withTables || !IsOfTable(write.Span)) _writes.Add(ReadWrite(write));
                    break;
                case TransactionTags.Result:
                    // A copy: the session that keeps the result must not keep the whole transaction in memory.
                    result = WireChecks.Present(EntryFormat.TryRead(fields.Bytes().ToArray(), "result"), "result");
                    break;
                case TransactionTags.Failure:
                    failure = NoteFormat.Read(Parser<Proto.CommandFailure>.Read(fields.Bytes().Span));
                    break;
                case TransactionTags.IsSkipped:
                    isSkipped = fields.Int64() != 0;
                    break;
                case TransactionTags.Repeats:
                    repeats = new RepeatedCommand(new LogIndex(fields.Int64()), IsResultDropped: false);
                    break;
                case TransactionTags.IsResultDropped when repeats is not null:
                    repeats = repeats with { IsResultDropped = fields.Int64() != 0 };
                    break;
            }
        }

        return new Transaction(_writes)
            { Cause = cause, Result = result, Failure = failure, IsSkipped = isSkipped, Repeats = repeats };
    }

    /// <summary>Adds the tables that a transaction writes to the set, without reading the writes.</summary>
    public void CollectTables(Payload payload, HashSet<(string Name, string KeyShape)> written)
    {
        var fields = new MessageFields(CompressedTransaction.Expand(payload.Bytes, _expanded));
        while (fields.MoveNext() && fields.Tag != TransactionTags.Write)
        {
            if (fields.Tag == TransactionTags.Target && ReadTarget(fields.Bytes().Span) is { KeyShape: not "" } table)
                written.Add((table.Name, table.KeyShape));
        }
    }

    // TransactionWriter puts the kind first.
    static bool IsOfTable(ReadOnlySpan<byte> write) =>
        write is [(byte)TransactionTags.WriteKind, <= (byte)Proto.WriteKind.Clear, ..];

    Target ReadTarget(ReadOnlySpan<byte> bytes)
    {
        if (_last is { } last && bytes.SequenceEqual(last.Bytes)) return last;
        var hash = XxHash3.HashToUInt64(bytes);
        if (_known.TryGetValue(hash, out var known) && bytes.SequenceEqual(known.Bytes)) return _last = known;
        var read = Parser<Proto.WriteTarget>.Read(bytes);
        return _known[hash] = new Target(bytes.ToArray(), read.Name, read.KeyShape,
            read.Form is { } form ? new ValueForm(form.Serializer, form.Manifest) : null);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    StateWrite ReadWrite(ReadOnlyMemory<byte> message)
    {
        var (kind, target) = (Proto.WriteKind.Unspecified, (Target?)null);
        ReadOnlySpan<byte> key = [], value = [];
        var fields = new MessageFields(message);
        while (fields.MoveNext())
        {
            if (fields.Tag == TransactionTags.WriteKind) kind = (Proto.WriteKind)fields.Int64();
            else if (fields.Tag == TransactionTags.WriteTarget) target = _targets[checked((int)fields.Int64()) - 1];
            else if (fields.Tag == TransactionTags.WriteKey) key = fields.Bytes().Span;
            else if (fields.Tag == TransactionTags.WriteValue) value = fields.Bytes().Span;
        }

        if (kind is <= Proto.WriteKind.Unspecified or > Proto.WriteKind.Rename)
            throw WireChecks.Bad("it has a write of no kind that this version of AkkaRaft knows");
        if (kind > Proto.WriteKind.Clear)
            return new StateWrite(kind, Row.Of(key, Row.NoValue, value)) { Feed = target?.Name };

        if (WireChecks.Present(target, "table").Found.Generation != _generation)
            target.Found = (tables!.Named(target.Name, target.KeyShape), _generation);
        var table = target.Found.Table;
        return new StateWrite(kind, target.Form is { } form ? table.RowOf(key, form, value) : table.RowOf(key, null))
            { Table = table };
    }

    sealed record Target(byte[] Bytes, string Name, string KeyShape, ValueForm? Form)
    {
        public (StoredTable Table, long Generation) Found { get; set; }
    }
}
