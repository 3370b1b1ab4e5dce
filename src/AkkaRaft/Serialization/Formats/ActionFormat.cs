using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Messages and notes about timers, the outbox and change feeds.</summary>
internal static class ActionFormat
{
    public static IMessage Write(ActionsRequest m) => new Proto.ActionsRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        RequestId = m.RequestId,
        OfOutbox = m.OfOutbox,
        From = ByteString.CopyFrom(m.From.Span),
        Order = m.Order is { } order ? Write(order) : null,
    };

    public static IMessage Write(ActionsReply m) => new Proto.ActionsReply
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        Leader = ClientFormat.Write(m.Leader),
        RequestId = m.RequestId,
        IsRefused = m.IsRefused,
        Rows = { m.Rows.Select(row => UnsafeByteOperations.UnsafeWrap(row)) },
        Clock = m.Clock.Ticks,
        UtcTicks = m.UtcTicks,
        Changed = m.Changed,
    };

    public static IMessage Write(ChangesRequest m) => new Proto.ChangesRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        Reader = m.Reader,
        Feed = m.Feed,
        History = m.History,
        After = Write(m.After),
    };

    public static IMessage Write(ChangesReply m) => new Proto.ChangesReply
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        Reader = m.Reader,
        After = Write(m.After),
        Outcome = WireEnum<ChangesOutcome, Proto.ChangesOutcome>.Write(m.Outcome, "outcome of a read"),
        History = m.History,
        Rows = { m.Rows.Select(row => UnsafeByteOperations.UnsafeWrap(row)) },
        HasMore = m.HasMore,
    };

    public static IMessage Write(ReadersWaiting m) => new Proto.ReadersWaiting
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
    };

    public static IMessage Write(AttemptSurvived m) => new Proto.AttemptSurvived
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
        Message = Write(m.Message),
    };

    public static IMessage Write(ClockRequest m) => new Proto.ClockRequest
    {
        Version = WireChecks.FormatVersion,
        Cluster = WireChecks.Cluster(m.Cluster.Value).Value,
        Group = WireChecks.Group(m.Group.Value).Value,
    };

    public static IMessage Write(ClockReply m) => new Proto.ClockReply
    {
        Version = WireChecks.FormatVersion,
        From = WireChecks.Node(m.From.Value).Value,
        UtcTicks = m.UtcTicks,
    };

    public static ActionsRequest Read(Proto.ActionsRequest m)
    {
        WireChecks.Version(m.Version);
        return new ActionsRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), m.RequestId, m.OfOutbox)
            { From = m.From.IsEmpty ? default : m.From.Memory, Order = m.Order is { } order ? Read(order) : null };
    }

    public static ActionsReply Read(Proto.ActionsReply m)
    {
        WireChecks.Version(m.Version);
        return new ActionsReply(WireChecks.Node(m.From), ClientFormat.Read(m.Leader), m.RequestId)
        {
            IsRefused = m.IsRefused,
            Rows = Read(m.Rows),
            Clock = new TimeSpan(m.Clock),
            UtcTicks = m.UtcTicks,
            Changed = m.Changed,
        };
    }

    public static ChangesRequest Read(Proto.ChangesRequest m)
    {
        WireChecks.Version(m.Version);
        return new ChangesRequest(
            WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), m.Reader, m.Feed, m.History, Read(m.After));
    }

    public static ChangesReply Read(Proto.ChangesReply m)
    {
        WireChecks.Version(m.Version);
        return new ChangesReply(WireChecks.Node(m.From), m.Reader, Read(m.After),
            WireEnum<ChangesOutcome, Proto.ChangesOutcome>.Read(m.Outcome, "outcome of a read"))
            { History = m.History, Rows = Read(m.Rows), HasMore = m.HasMore };
    }

    public static ReadersWaiting Read(Proto.ReadersWaiting m)
    {
        WireChecks.Version(m.Version);
        return new ReadersWaiting(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group));
    }

    public static AttemptSurvived Read(Proto.AttemptSurvived m)
    {
        WireChecks.Version(m.Version);
        return new AttemptSurvived(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group), Read(m.Message));
    }

    public static ClockRequest Read(Proto.ClockRequest m)
    {
        WireChecks.Version(m.Version);
        return new ClockRequest(WireChecks.Cluster(m.Cluster), WireChecks.Group(m.Group));
    }

    public static ClockReply Read(Proto.ClockReply m)
    {
        WireChecks.Version(m.Version);
        return m.UtcTicks >= 0 && m.UtcTicks <= DateTimeOffset.MaxValue.UtcTicks
            ? new ClockReply(WireChecks.Node(m.From), m.UtcTicks)
            : throw WireChecks.Bad($"its time {m.UtcTicks} is out of range");
    }

    public static Proto.ActionPlace Write(ActionOrdinal place) => new() { Index = place.Index, Ordinal = place.Ordinal };

    public static ActionOrdinal Read(Proto.ActionPlace? place) => place is { Index: >= 0, Ordinal: >= 0 }
        ? new ActionOrdinal(place.Index, place.Ordinal)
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

    public static Proto.ActionStatus Write(RaftActionStatus status) => new()
    {
        Timers = status.Timers,
        HeldTimers = status.HeldTimers,
        Messages = status.OutboxMessages,
        HeldMessages = status.HeldMessages,
        FailedMessages = status.FailedMessages,
        IsOutboxFull = status.IsOutboxFull,
        Changes = status.Changes,
    };

    public static RaftActionStatus Read(Proto.ActionStatus status) => new()
    {
        Timers = status.Timers,
        HeldTimers = status.HeldTimers,
        OutboxMessages = status.Messages,
        HeldMessages = status.HeldMessages,
        FailedMessages = status.FailedMessages,
        IsOutboxFull = status.IsOutboxFull,
        Changes = status.Changes,
    };

    static byte[][] Read(IReadOnlyList<ByteString> rows) => [.. rows.Select(row => row.ToByteArray())];
}
