using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>A leader's limits for idempotency keys. No other node needs them: evictions are ordinary writes.</summary>
internal sealed record IdempotencyLimits(TimeSpan Retention, long MaxBytes)
{
    public static readonly IdempotencyLimits Default = Of(RaftSettings.Default);

    public static IdempotencyLimits Of(RaftSettings settings) =>
        new(settings.IdempotencyRetention, settings.IdempotencyMaxBytes);
}

/// <summary>What an evaluation has seen of the space for idempotency keys.</summary>
/// <param name="LiveBytes">The size of all keys; 0 if it is unknown, or if expired ones remain to be evicted.</param>
/// <param name="AddedBytes">The size of the keys that the evaluation has stored.</param>
internal readonly record struct IdempotencyUsage(long LiveBytes, long AddedBytes)
{
    public IdempotencyUsage Then(IdempotencyUsage next) =>
        next == default ? this : next with { AddedBytes = AddedBytes + next.AddedBytes };
}

/// <summary>Evaluates a command that has an idempotency key: answers a repeat, or runs it and stores the key.</summary>
/// <remarks>
/// The key is written in the command's own transaction, so a log has both or neither. Every later evaluation sees it,
/// in the same batch, staged or applied, on any leader. A key is removed only after it has expired: at the byte limit
/// new keys are refused, because forgetting an old one would silently let its repeat run again.
/// </remarks>
internal sealed class IdempotentEvaluator(
    TableStore store, ReplicatedState state, IPayloadCodec codec, CommandEvaluator commands)
{
    /// <summary>A larger result is not stored, so that a few commands cannot use up the space of all keys.</summary>
    const int MaxResultBytes = 256 * 1024;

    /// <summary>The most keys that one command evicts, which keeps its transaction small.</summary>
    const int MaxEvictions = 64;

    /// <summary>The same for a command that needs the space; enough to free that of the largest result.</summary>
    const int MaxEvictionsForSpace = 4096;

    /// <summary>A search that found no expired key is not repeated for this long. On disk it is a query.</summary>
    static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(1);

    readonly IdempotencyTables _tables = new(store);
    readonly CommandFingerprints _fingerprints = new(codec, state);
    TimeSpan _searchAt;

    /// <summary>Of the last run.</summary>
    public IdempotencyUsage Usage { get; private set; }

    /// <summary>As <see cref="CommandEvaluator.Run(CommandEntry, Candidate, EvaluationRules)"/>.</summary>
    /// <remarks>Evictions are among its writes even if the command fails.</remarks>
    public HandlerOutcome Run(CommandEntry entry, IdempotentPayload sent, Candidate candidate, EvaluationRules rules)
    {
        var outcome = new HandlerOutcome(TypeNames.CurrentIn(entry.Command.Manifest));
        var limits = rules.Idempotency;
        // Before format 8, a leader of release 0.6 may get the repeat, and it would not find a derived digest.
        var owner = entry.Moment.Rules.KeysHaveOwners ? candidate.Proposal.KeyOwner : KeyOwners.Unknown;
        var (digest, known) = _tables.FindLive(sent.Key, owner, entry.Moment.Clock, limits.Retention);
        Usage = default;
        object command;
        Proto.CommandFingerprint fingerprint;
        try
        {
            command = candidate.TakeDecoded() ?? codec.Decode(entry.Command);
            if (known is not null)
            {
                return _fingerprints.Match(known.Command, command, sent) ? Repeat(outcome, known)
                    : outcome with { IdempotencyFailure = IdempotencyFailures.Reused };
            }

            fingerprint = _fingerprints.Of(command, sent);
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or PayloadUnwritableException)
        {
            return outcome with { Error = cause };
        }

        _tables.Writes.Clear();
        var mark = store.Undo.Count;
        var hasOnlyLiveKeys = Evict(entry.Moment, limits);
        outcome = _tables.Bytes >= limits.MaxBytes
            ? outcome with { IdempotencyFailure = IdempotencyFailures.Full(limits.MaxBytes) }
            : commands.Run(entry, new Candidate(candidate.Proposal, command) { Claim = candidate.Claim }, rules);
        if (outcome.Gap is not null)
        {
            // The command may be left to another leader, and then no entry would hold the evictions.
            store.Undo.RollBackTo(mark);
            return outcome;
        }

        var added = outcome is not { Error: null, IdempotencyFailure: null } ? 0
            : _tables.Put(digest, ToStore(entry, owner, fingerprint, outcome.Result), entry.Moment.Clock);
        commands.Writes.AddRange(_tables.Writes);
        Usage = new IdempotencyUsage(hasOnlyLiveKeys ? _tables.Bytes : 0, added);
        return outcome;
    }

    static HandlerOutcome Repeat(HandlerOutcome outcome, Proto.IdempotencyRecord known) => outcome with
    {
        Repeats = new RepeatedCommand(new LogIndex(known.Index), known.IsResultDropped),
        Result = known.Result is { } result ? EntryFormat.Read(result, "result") : null,
    };

    static Proto.IdempotencyRecord ToStore(CommandEntry entry, ulong owner, Proto.CommandFingerprint command,
        Payload? result) => new()
        {
            Owner = owner,
            Index = entry.Index.Value,
            Command = command,
            Result = result?.Size <= MaxResultBytes ? EntryFormat.Write(result) : null,
            IsResultDropped = result?.Size > MaxResultBytes,
        };

    /// <returns>False if it is known that expired keys remain.</returns>
    bool Evict(LogMoment moment, IdempotencyLimits limits)
    {
        var now = moment.Clock;
        if (now < _searchAt && _tables.Bytes < limits.MaxBytes) return true;
        var isDone = _tables.Evict(moment.Clock, limits.Retention, evicted =>
            evicted < (_tables.Bytes < limits.MaxBytes ? MaxEvictions : MaxEvictionsForSpace));
        // Not after evictions: they may be rolled back, and the next run must then repeat them.
        if (_tables.Writes.Count == 0) _searchAt = now + SearchInterval;
        return isDone;
    }
}

/// <summary>The earlier command that a transaction answers for.</summary>
/// <param name="Index">Where it was applied.</param>
/// <param name="IsResultDropped">Whether its result was too large to be stored with its key.</param>
internal sealed record RepeatedCommand(LogIndex Index, bool IsResultDropped)
{
    /// <summary>Why the caller gets no result; null if it does.</summary>
    public string? Error => !IsResultDropped ? null
        : $"The command with this idempotency key was applied at index {Index}, but its result was too large to be "
        + "stored with the key, or was purged. Do not retry the command. Read what you need with a query.";
}
