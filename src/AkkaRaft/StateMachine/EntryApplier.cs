using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Node;
using AkkaRaft.Protocol;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Applies committed entries: deduplicates, decodes, runs the handler, encodes its result. Like
/// <see cref="RaftCore"/> it takes inputs and returns values, and knows no actor, clock or disk.
/// </summary>
internal sealed class EntryApplier(
    MachineDefinition machine, ApplyScope scope, ReplicatedState state, IPayloadCodec codec)
{
    ApplyOutput _output = new();

    public INodeObserver? Observer { get; init; }

    /// <summary>After a fault the state is of no use any more.</summary>
    public ApplyOutput Apply(IReadOnlyList<CommittedEntry> entries)
    {
        _output = new ApplyOutput();
        // Either clients wait for one of many entries here, as at a leader, or for none.
        if (entries is [.., { WantsResult: true }]) _output.Results.Capacity = entries.Count;
        try
        {
            for (var i = 0; i < entries.Count; i++) Apply(entries[i]);
        }
        catch (StateMachineFailedException fault)
        {
            _output.Fault = fault;
        }

        return _output;
    }

    void Apply(CommittedEntry committed)
    {
        var entry = committed.Entry;
        if (entry.Index != state.Applied.Next)
            Invariant.Broken($"the state machine has applied up to {state.Applied} and is given entry {entry.Id}; "
                + "indexes must be consecutive");

        state.Advance(entry);
        object? result = null;
        var ended = entry switch
        {
            CommandEntry command => Apply(command, committed, out result),
            OpenSessionEntry open => SessionEntryResults.OfOpening(open, state.Sessions.Open(open.Session, open.Limits,
                makesRoom: entry.Moment.Format >= Formats.GroupClock)),
            KeepSessionEntry keep => SessionEntryResults.OfKeeping(keep,
                state.Sessions.Keep(keep.Session, keep.LowestUnanswered, keep.Closes)),
            AgreementEntry agreement => Agree(agreement),
            _ => null,
        };
        if (ended is { } answer && committed.WantsResult) _output.Results.Add(answer);
        state.Applied = entry.Index;
        Observer?.Applied(entry, result);
    }

    // Exactly once (thesis 6.3): the session table, equal on every node, decides whether the handler runs.
    EntryResult? Apply(CommandEntry entry, CommittedEntry committed, out object? result)
    {
        result = null;
        if (entry.Stamp is { } copy
            && state.Sessions.Judge(copy, out var known) is var verdict and not SessionVerdict.Apply)
            return SessionEntryResults.Of(entry.Id, verdict, known);

        result = Run(entry, committed.Decoded ?? Decode(entry));
        // A session keeps it also where no client waits: another leader may answer another copy.
        if (entry.Stamp is null && !committed.WantsResult) return null;
        // At once, because the next command may change the returned object.
        var encoded = Encode(entry, result);
        if (entry.Stamp is not { } stamp) return new EntryResult(entry.Id, encoded.Value, encoded.Error);
        state.Sessions.Record(stamp, encoded);
        return SessionEntryResults.Of(entry.Id, SessionVerdict.Apply, encoded);
    }

    object Decode(CommandEntry entry)
    {
        try
        {
            return codec.Decode(entry.Command);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            throw Fault(entry, entry.Command.Manifest,
                $"it cannot be read: {QuotedError.WithoutOutcome(cause.Message)}", cause);
        }
    }

    object? Run(CommandEntry entry, object command)
    {
        var handler = machine.Commands.Find(command, state.Version)
            ?? throw Fault(entry, command.GetType().ToString(), "it has no handler", null);
        Begin(entry);
        Observer?.HandlerRuns(entry);
        try
        {
            return handler(command);
        }
        catch (Exception cause)
        {
            throw Fault(entry, command.GetType().ToString(),
                $"its handler threw {cause.GetType().Name}: {cause.Message}", cause);
        }
        finally
        {
            scope.End();
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "The command was applied; only its result is lost.")]
    SessionResult Encode(CommandEntry entry, object? result)
    {
        if (result is null) return new SessionResult(entry.Index, null, null);

        try
        {
            return new SessionResult(entry.Index, codec.Encode(result, entry.Moment.Format), null);
        }
        catch (Exception cause)
        {
            if (entry.Stamp is not null) _output.UnwritableResults.Add((entry.Id, cause));
            return new SessionResult(entry.Index, null, SessionEntryResults.NotSerializable(entry.Id, result.GetType(),
                entry.Stamp is null ? cause : null));
        }
    }

    EntryResult? Agree(AgreementEntry entry)
    {
        var from = state.Version;
        if (machine.Versions.WhyTooOld(entry.Gained) is { } why) throw Fault(entry, "the group's agreement", why, null);
        state.Agree(entry.Gained);
        if (state.Version == from) return null;
        Begin(entry);
        try
        {
            machine.Versions.Upgrade(from, state.Version);
            return null;
        }
        catch (Exception cause)
        {
            throw Fault(entry, $"the upgrade from version {from} to {state.Version}",
                $"it threw {cause.GetType().Name}: {cause.Message}", cause);
        }
        finally
        {
            scope.End();
        }
    }

    // Not the entry's own time: a leader with a compacted log may not know the last time in it, and stamp an earlier
    // one.
    void Begin(LogEntry entry) => scope.Begin(new EntryContext(entry.Index, entry.Term, state.WallClock)
        { GroupClock = entry.Moment.Clock, Version = state.Version });

    StateMachineFailedException Fault(LogEntry entry, string commandType, string what, Exception? cause) => new(
        entry.Id, commandType,
        $"The state machine {machine.Type} could not apply entry {entry.Index} of term {entry.Term}, "
        + $"{(entry is CommandEntry ? "command " : "")}{commandType}: {what.TrimEnd('.')}. Nothing after it was "
        + "applied, and the node stops, because an entry is never skipped. Repair the state machine so that it can "
        + "apply this entry, or take the release of the application that could, and start the node again.",
        cause);
}

/// <summary>What applying a batch of entries has produced.</summary>
internal sealed class ApplyOutput
{
    /// <summary>For the entries that clients wait for, in log order.</summary>
    public List<EntryResult> Results { get; } = [];

    /// <summary>For the node's log: a session's result must not hold the cause, which may differ by node.</summary>
    public List<(EntryId Entry, Exception Cause)> UnwritableResults { get; } = [];

    /// <summary>Set if an entry could not be applied; the node must stop.</summary>
    public StateMachineFailedException? Fault { get; set; }
}
