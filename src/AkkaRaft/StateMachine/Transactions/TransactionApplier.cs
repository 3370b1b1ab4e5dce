using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Applies a committed transaction: it stores the writes that the handler made on the leader, and keeps the result in
/// the client's session. No code of the application runs, so every build applies the same bytes.
/// </summary>
internal sealed class TransactionApplier(MachineDefinition machine, ReplicatedState state)
{
    readonly TransactionReader _reader = new(machine.Tables);

    // The leader has judged the session, and later transactions have read these writes. So they are stored even if the
    // session has ended since. That is still exactly once: an ended session refuses every further copy.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public EntryResult? Apply(CommandEntry entry, Payload payload, ApplyOutput output)
    {
        SessionResult? known = null;
        var verdict = entry.Stamp is { } attempt ? state.Sessions.Judge(attempt, out known) : EntryVerdict.New;
        Transaction transaction;
        try
        {
            // A leader has the rows already. It reads the rest like a follower, so both keep the same result.
            var kept = machine.Tables?.Kept.Commit(entry.Id, payload);
            transaction = _reader.Read(kept ?? payload, withTables: kept is null);
            transaction.ApplyTo(state, entry.Moment.Clock);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            throw ApplyFault.Of(machine, entry, payload.Manifest, $"its writes cannot be stored: {cause.Message}",
                cause);
        }

        // An entry between evaluation and apply may have made room in the session. The client then retries.
        if (transaction.IsSkipped)
            return SessionEntryResults.Of(entry.Id, verdict == EntryVerdict.New ? EntryVerdict.BeyondLimit : verdict,
                known);

        if (payload.Manifest == SchemaRecord.Name) output.ChangesSchema = true;
        else output.LastRun = entry.Index;
        var (first, error, failure) = (transaction.Repeats?.Index, transaction.Repeats?.Error, transaction.Failure);
        if (entry.Stamp is { } stamp && verdict == EntryVerdict.New)
            state.RecordResult(stamp,
                new SessionResult(first ?? entry.Index, transaction.Result, error) { Failure = failure });
        return new EntryResult(entry.Id, transaction.Result, error) { Failure = failure, AppliedAt = first };
    }
}
