using System.Buffers;
using System.Runtime.InteropServices;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Serializes transactions. It names tables and serializers, whose numbers differ by node.</summary>
internal sealed class TransactionWriter
{
    /// <summary>Bytes of the tag and the length of a field, rounded up.</summary>
    const int FieldOverhead = 8;

    // The serialized targets, by table or feed name, by key shape, and by serializer. A machine has few, and comparing
    // their names costs less than hashing three strings for each write.
    readonly List<(string Owner, string Shape, ValueForm? Form, byte[] Bytes)> _known = [];
    readonly List<byte[]> _targets = [];
    readonly List<int> _targetOfWrite = [];
    int _last;

    /// <param name="transaction">What a handler did.</param>
    /// <param name="commandType">The payload's manifest.</param>
    public Payload Write(Transaction transaction, string commandType)
    {
        var cause = transaction.Cause is { } note ? NoteFormat.Write(note) : null;
        var failure = transaction.Failure is { } failed ? NoteFormat.Write(failed) : null;
        var writes = CollectionsMarshal.AsSpan(transaction.Writes);
        var buffer = ArrayPool<byte>.Shared.Rent(NumberTargets(writes) + (6 * FieldOverhead)
            + (cause?.CalculateSize() ?? 0) + (failure?.CalculateSize() ?? 0) + (transaction.Result?.Size ?? 0));
        var writer = new BackwardWriter(buffer);
        if (transaction.Repeats is { } first)
        {
            writer.Int64(TransactionTags.IsResultDropped, first.IsResultDropped ? 1 : 0);
            writer.Int64(TransactionTags.Repeats, first.Index.Value);
        }

        writer.Int64(TransactionTags.IsSkipped, transaction.IsSkipped ? 1 : 0);
        Write(ref writer, TransactionTags.Failure, failure);
        if (transaction.Result is { } result)
        {
            var end = writer.Start;
            EntryFormat.Write(ref writer, result);
            writer.Frame(TransactionTags.Result, end);
        }

        for (var i = writes.Length - 1; i >= 0; i--) Write(ref writer, writes[i], _targetOfWrite[i]);
        for (var i = _targets.Count - 1; i >= 0; i--) writer.Bytes(TransactionTags.Target, _targets[i]);
        Write(ref writer, TransactionTags.Cause, cause);
        var payload = new Payload(Payload.TransactionId, commandType, buffer.AsSpan(writer.Start).ToArray());
        ArrayPool<byte>.Shared.Return(buffer);
        return payload;
    }

    static void Write(ref BackwardWriter writer, uint tag, IMessage? message)
    {
        if (message is null) return;
        var end = writer.Start;
        writer.Message(message);
        writer.Frame(tag, end);
    }

    static void Write(ref BackwardWriter writer, in StateWrite write, int target)
    {
        var end = writer.Start;
        if (!write.Value.IsEmpty) writer.Bytes(TransactionTags.WriteValue, write.Value);
        if (!write.Key.IsEmpty) writer.Bytes(TransactionTags.WriteKey, write.Key);
        writer.Int64(TransactionTags.WriteTarget, target);
        writer.Int64(TransactionTags.WriteKind, (long)write.Kind);
        writer.Frame(TransactionTags.Write, end);
    }

    /// <returns>An upper bound of the bytes of the writes and their targets.</returns>
    int NumberTargets(ReadOnlySpan<StateWrite> writes)
    {
        _targets.Clear();
        _targetOfWrite.Clear();
        var size = 0;
        foreach (ref readonly var write in writes)
        {
            var number = 0;
            if (TargetOf(write) is { } target && (number = _targets.IndexOf(target) + 1) == 0)
            {
                _targets.Add(target);
                (number, size) = (_targets.Count, size + target.Length + FieldOverhead);
            }

            _targetOfWrite.Add(number);
            size += write.Size;
        }

        return size;
    }

    byte[]? TargetOf(in StateWrite write)
    {
        if ((write.Table?.Name ?? write.Feed) is not { } owner) return null;
        var form = write.Kind == Proto.WriteKind.Put ? write.Table!.FormOf(write.Row) : null;
        var shape = write.Table?.KeyShape ?? "";
        for (var tried = 0; tried < _known.Count; tried++)
        {
            var known = _known[_last];
            if (known.Owner == owner && known.Shape == shape && known.Form == form) return known.Bytes;
            if (++_last == _known.Count) _last = 0;
        }

        var bytes = new Proto.WriteTarget
        {
            Name = owner,
            KeyShape = shape,
            Form = form is var (id, manifest) ? new() { Serializer = id, Manifest = manifest } : null,
        }.ToByteArray();
        _known.Add((owner, shape, form, bytes));
        return bytes;
    }
}
