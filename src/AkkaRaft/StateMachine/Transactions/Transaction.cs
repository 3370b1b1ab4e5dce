using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>What one command, timer or delivery did on the leader. Every replica applies it as it is.</summary>
/// <param name="Writes">In order. The list belongs to its reader or evaluator, which reuses it.</param>
internal readonly record struct Transaction(List<StateWrite> Writes)
{
    /// <summary>The <see cref="TimerFired"/> or <see cref="DeliveryEnded"/> that it consumes, if any.</summary>
    public MachineNote? Cause { get; init; }

    public Payload? Result { get; init; }

    public CommandFailure? Failure { get; init; }

    /// <summary>No handler ran: the session refuses the command or has its result, or the cause is obsolete.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Set if no handler ran because of an idempotency key. The result is then the earlier one.</summary>
    public RepeatedCommand? Repeats { get; init; }

    public void ApplyTo(ReplicatedState state, TimeSpan clock)
    {
        if (Cause is TimerFired fired) state.Timers.Fire(fired, clock);
        else if (Cause is DeliveryEnded ended) state.Outbox.End(ended);
        foreach (var write in Writes) write.ApplyTo(state);
    }

    public void AddKeysTo(List<WrittenKey> keys)
    {
        foreach (var write in Writes)
        {
            if (write.Table is { } table)
                keys.Add(new WrittenKey(table.Name, write.Kind == WriteKind.Clear ? default : write.Row));
        }
    }
}
