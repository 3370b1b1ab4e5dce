using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Applies a committed transaction: it stores the writes that the handler made on the leader, and keeps the result in
/// the client's session. No code of the application runs, so every build applies the same bytes.
/// </summary>
internal sealed class TransactionApplier(MachineDefinition machine, ReplicatedState state)
{
    readonly TransactionReader _reader = new(machine.Tables);

    /// <summary>Applies a transaction that is in no run, or in one with other commands.</summary>
    public EntryResult? Apply(CommandEntry entry, Payload payload, ApplyOutput output)
    {
        if (!payload.IsIntact)
            throw Fault(entry, payload.Manifest, WireChecks.Bad("the checksum of its transaction does not match"));
        _reader.ForgetTables();
        return Apply(entry, LoggedTransaction.Of(entry, payload), output);
    }

    /// <param name="run">A run that <see cref="EntryRun.IsOfTransactions"/>.</param>
    /// <param name="index">The transaction's entry.</param>
    /// <param name="continues">Whether nothing has happened since the entry before it, in this run.</param>
    /// <param name="output">That of the batch.</param>
    public EntryResult? Apply(EntryRun run, LogIndex index, bool continues, ApplyOutput output)
    {
        if (!continues) _reader.ForgetTables();
        return Apply(run, LoggedTransaction.In(run, index), output);
    }

    // The leader has judged the session, and later transactions have read these writes. So they are stored even if the
    // session has ended since. That is still exactly once: an ended session refuses every further copy.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    EntryResult? Apply(LogEntry holder, in LoggedTransaction entry, ApplyOutput output)
    {
        SessionResult? known = null;
        var verdict = entry.Stamp is { } attempt ? state.Sessions.Judge(attempt, out known) : EntryVerdict.New;
        Transaction transaction;
        try
        {
            // A leader has the rows already. It reads the rest like a follower, so both keep the same result.
            var kept = machine.Tables?.Kept.Commit(entry);
            transaction = _reader.Read(kept?.Bytes ?? entry.Bytes, withTables: kept is null);
            transaction.ApplyTo(state, holder.Moment.Clock);
            if (output.Written is { } keys) transaction.AddKeysTo(keys);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            throw Fault((holder as EntryRun)?.At(entry.Id.Index) ?? holder, entry.Kind.Manifest, cause);
        }

        // An entry between evaluation and apply may have made room in the session. The client then retries.
        if (transaction.IsSkipped)
            return SessionEntryResults.Of(entry.Id, verdict == EntryVerdict.New ? EntryVerdict.BeyondLimit : verdict,
                known);

        if (entry.Kind.Manifest == SchemaRecord.Name) output.ChangesSchema = true;
        else output.LastRun = entry.Id.Index;
        var (first, error, failure) = (transaction.Repeats?.Index, transaction.Repeats?.Error, transaction.Failure);
        if (entry.Stamp is { } stamp && verdict == EntryVerdict.New)
            state.RecordResult(stamp,
                new SessionResult(first ?? entry.Id.Index, transaction.Result, error) { Failure = failure });
        return new EntryResult(entry.Id, transaction.Result, error) { Failure = failure, AppliedAt = first };
    }

    Exception Fault(LogEntry entry, string command, Exception cause) =>
        ApplyFault.Of(machine, entry, command, $"its writes cannot be stored: {cause.Message}", cause);
}
