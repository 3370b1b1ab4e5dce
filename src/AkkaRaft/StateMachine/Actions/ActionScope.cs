using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Stages the running handler's actions: its changes to timers, outbox and feeds. They take effect only if the handler
/// returns, even in a state machine whose fields cannot be rolled back.
/// </summary>
internal sealed class ActionScope(MachineDefinition machine, ApplyScope scope, ReplicatedState state)
{
    /// <summary>An action's size limit. Not a setting, which could fail a command on only some replicas.</summary>
    public const int MaxBytes = 64 * 1024;

    /// <summary>A timer's longest delay, which keeps its due time far from an overflow.</summary>
    static readonly TimeSpan MaxDelay = TimeSpan.FromDays(365_000);

    readonly List<StateWrite> _staged = [];
    StoredValues? _values;

    public IPayloadCodec? Codec { get; set; }

    public IReadOnlyList<StateWrite> Staged => _staged;

    public void SetTimer(string name, object command, bool isHeld, TimeSpan delay = default, bool repeats = false,
        DateTimeOffset? at = null)
    {
        var entry = Running("A timer was set");
        ArgumentNullException.ThrowIfNull(command);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, MaxDelay);
        if (machine.Commands.Find(command, state.Version) is null)
            throw new ArgumentException($"The timer \"{name}\" has a {command.GetType()}, for which this state machine "
                + $"has no command handler in version {state.Version}. Register one.");
        var key = Encoding.UTF8.GetBytes(RaftSelection.Checked(name));
        var timer = new Proto.Timer
        {
            Command = Encode(command, command.GetType(), ValueUse.State),
            SetAt = entry.Index.Value,
            Due = at?.UtcTicks ?? entry.GroupClock.Ticks + Math.Max(0, delay.Ticks),
            IsWall = at is not null,
            Period = repeats ? delay.Ticks : 0,
            IsNeverHeld = !isHeld,
        };
        Stage(new StateWrite(Proto.WriteKind.SetTimer, ActionRows.Of(key, timer)));
    }

    public void CancelTimer(string name)
    {
        Running("A timer was canceled");
        var key = Encoding.UTF8.GetBytes(RaftSelection.Checked(name));
        Stage(new StateWrite(Proto.WriteKind.CancelTimer, Row.Of(key, Row.NoValue, [])));
    }

    public string Send(object message, string? key)
    {
        var entry = RunningInFormat("An outbox message was sent");
        var ordinal = new ActionOrdinal(entry.Index.Value, _staged.Count);
        var stored = new Proto.OutboxMessage
        {
            Message = Encode(message, machine.Actions.OutboxOf(message)!, ValueUse.Message),
            Seed = state.ShortSeed,
            TimeMs = entry.Time.ToUnixTimeMilliseconds(),
        };
        if (key is not null) stored.Key = RaftSelection.Checked(key);
        Stage(new StateWrite(Proto.WriteKind.Send, ActionRows.Of(ordinal.Key, stored)));
        return OutboxSection.IdOf(ordinal, stored);
    }

    public void Publish(string feed, object change)
    {
        var entry = RunningInFormat("A change was published");
        var row = ActionRows.Of(new ActionOrdinal(entry.Index.Value, _staged.Count).Key, new Proto.Change
        {
            // The row copies it at once.
            Change_ = Encode(change, machine.Actions.Feeds[feed], ValueUse.Message, borrows: true),
            Clock = entry.GroupClock.Ticks,
            TimeMs = entry.Time.ToUnixTimeMilliseconds(),
        });
        Stage(new StateWrite(Proto.WriteKind.Publish, row) { Feed = feed });
    }

    /// <returns>Whether anything was staged.</returns>
    public bool Commit()
    {
        if (_staged.Count == 0) return false;
        foreach (var change in _staged) change.ApplyTo(state);
        _staged.Clear();
        return true;
    }

    public void Discard() => _staged.Clear();

    /// <summary>
    /// Throws if a restored timer or outbox message has no handler in this build. That must fail the start now, not
    /// stop the group hours later.
    /// </summary>
    public void RequireHandlers()
    {
        Require(state.Timers.Restored.Values, "timers", "command handler",
            (_, command) => machine.Commands.Find(command, state.Version) is not null);
        // A message that an older format stored as a plain list (see FlattenedValues) is accepted, because no build
        // could deliver it. It exhausts its attempts, and then waits for an operator.
        Require(state.Outbox.Restored.Values, "outbox messages", "outbox",
            (stored, message) => machine.Actions.Outboxes.Any(
                type => type.IsInstanceOfType(message) || FlattenedValues.Includes(stored, message, type)));
    }

    void Stage(StateWrite action)
    {
        scope.Transaction?.Count(action.Size);
        _staged.Add(action);
    }

    void Require(IEnumerable<Proto.Payload> samples, string what, string needed, Func<Payload, object, bool> isHandled)
    {
        foreach (var sample in samples)
        {
            var why = $"the state machine has no {needed} for it";
            try
            {
                var stored = ActionRows.PayloadOf(sample);
                if (isHandled(stored, Codec!.Decode(stored))) continue;
            }
            catch (PayloadUnreadableException cause)
            {
                why = $"it cannot be read: {QuotedError.WithoutOutcome(cause.Message).TrimEnd('.')}";
            }

            throw new IncompatibleStateException($"it has {what} of type {TypeNames.CurrentIn(sample.Manifest)}, and "
                + $"{why}. Keep the type and its {needed} until none of them is left in a snapshot");
        }
    }

    EntryContext Running(string what) => scope.IsRunning ? scope.Entry!.Value : throw Misuse.Error(
        $"{what} outside a command handler: in a query, a constructor, OnMessage, or after an await. Nothing was "
        + "changed. Do it in a command handler or a step of a migration.");

    EntryContext RunningInFormat(string what) =>
        Running(what) is var entry && state.Rules.HasOutboxAndFeeds ? entry : throw Misuse.Error(
            $"{what} in an entry of format {state.Format}, which could not do that. Register that handler for a new "
            + "Version.");

    Proto.Payload Encode(object value, Type declared, ValueUse use, bool borrows = false)
    {
        ArgumentNullException.ThrowIfNull(value);
        _values ??= new StoredValues(Codec!, scope, state);
        var payload = _values.Write(value, borrows, use: use);
        if (payload.Bytes.Length > MaxBytes)
            throw new ArgumentException($"This {value.GetType()} has {payload.Bytes.Length} bytes, and timers, outbox "
                + $"messages and changes may have {MaxBytes}. Keep the data in the state, and refer to it by its key.");
        if (!Codec!.PassesThrough(value)) _values.ReadBack(payload, value, declared);
        return EntryFormat.Write(payload);
    }
}
