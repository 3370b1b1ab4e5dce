namespace AkkaRaft.Serialization;

/// <summary>Maps the stored records of timers, the outbox and change feeds to and from Protobuf.</summary>
internal static class ActionFormat
{
    public static Proto.ActionOrdinal Write(ActionOrdinal at) => new() { Index = at.Index, Ordinal = at.Ordinal };

    public static ActionOrdinal Read(Proto.ActionOrdinal? at) => at is { Index: >= 0, Ordinal: >= 0 }
        ? new ActionOrdinal(at.Index, at.Ordinal)
        : throw WireChecks.Bad("its position is missing or negative");

    public static Proto.DeliveryEnded Write(DeliveryEnded ended)
    {
        var written = new Proto.DeliveryEnded
            { Message = Write(ended.Message), Result = ended.Result is { } result ? EntryFormat.Write(result) : null };
        if (ended.Error is { } error) written.Error = error;
        return written;
    }

    public static DeliveryEnded Read(Proto.DeliveryEnded ended) => new(Read(ended.Message),
        ended.Result is { } result ? EntryFormat.Read(result, "result") : null, ended.HasError ? ended.Error : null);

    public static Proto.ActionOrder Write(ActionOrder order)
    {
        var written = new Proto.ActionOrder
            { OfOutbox = order.OfOutbox, Drops = order.Drops, State = (Proto.ActionState)order.Selection.State };
        if (order.Selection.Name is { } name) written.Name = name;
        return written;
    }

    public static ActionOrder Read(Proto.ActionOrder order) => new(order.OfOutbox, order.Drops, order switch
    {
        { HasName: true, Name.Length: > 0 and <= RaftSelection.MaxNameLength } => RaftSelection.Named(order.Name),
        { HasName: false, State: Proto.ActionState.Held } => RaftSelection.Held,
        { HasName: false, State: Proto.ActionState.Failed } => RaftSelection.Failed,
        _ => throw WireChecks.Bad("its selection is invalid"),
    });
}
