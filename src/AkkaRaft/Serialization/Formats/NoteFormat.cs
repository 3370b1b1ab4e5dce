namespace AkkaRaft.Serialization;

/// <summary>Maps notes to and from Protobuf: entries for the state machines that are not commands.</summary>
internal static class NoteFormat
{
    public static Proto.Note Write(MachineNote note) => note switch
    {
        FailureRecord record =>
            new() { Failures = new Proto.FailureRecord { Commands = { record.Commands.Select(Write) } } },
        CheckBegun => new() { CheckBegun = new Proto.NoOp() },
        CheckEnded ended => new() { CheckEnded = StateCheckFormat.Write(ended) },
        Fragment fragment => new() { Fragment = Write(fragment) },
        TimerFired fired =>
            new() { TimerFired = new() { Name = fired.Name, SetAt = fired.SetAt.Value, Due = fired.Due } },
        DeliveryEnded ended => new() { DeliveryEnded = ActionFormat.Write(ended) },
        AttemptMarked marked =>
            new() { AttemptMarked = new() { Message = ActionFormat.Write(marked.Message), Begins = marked.Begins } },
        FeedTrimmed trimmed =>
            new() { FeedTrimmed = new() { Feed = trimmed.Feed, Through = ActionFormat.Write(trimmed.Through) } },
        ActionOrder order => new() { Order = ActionFormat.Write(order) },
        Purged purged => new() { PurgedThrough = purged.Through.Value },
        _ => throw WireChecks.Bad($"raft.proto has no note for a {note.GetType().Name}"),
    };

    public static MachineNote Read(Proto.Note note) => note.KindCase switch
    {
        Proto.Note.KindOneofCase.Failures => new FailureRecord([.. note.Failures.Commands.Select(Read)]),
        Proto.Note.KindOneofCase.CheckBegun => CheckBegun.Instance,
        Proto.Note.KindOneofCase.CheckEnded => StateCheckFormat.ReadNote(note.CheckEnded),
        Proto.Note.KindOneofCase.Fragment => Read(note.Fragment),
        Proto.Note.KindOneofCase.TimerFired => new TimerFired(
            note.TimerFired.Name, WireChecks.Index(note.TimerFired.SetAt, "timer's index"), note.TimerFired.Due),
        Proto.Note.KindOneofCase.DeliveryEnded => ActionFormat.Read(note.DeliveryEnded),
        Proto.Note.KindOneofCase.AttemptMarked =>
            new AttemptMarked(ActionFormat.Read(note.AttemptMarked.Message), note.AttemptMarked.Begins),
        Proto.Note.KindOneofCase.FeedTrimmed =>
            new FeedTrimmed(note.FeedTrimmed.Feed, ActionFormat.Read(note.FeedTrimmed.Through)),
        Proto.Note.KindOneofCase.Order => ActionFormat.Read(note.Order),
        Proto.Note.KindOneofCase.PurgedThrough => new Purged(WireChecks.Index(note.PurgedThrough, "purged index")),
        _ => throw WireChecks.Bad("it has a note of no kind that this version of AkkaRaft knows"),
    };

    public static Proto.Fragment Write(Fragment fragment) =>
        new() { Offset = Offset(fragment.Offset), Bytes = EntryFormat.Write(fragment.Bytes) };

    public static Fragment Read(Proto.Fragment fragment) =>
        new(Offset(fragment.Offset), EntryFormat.Read(fragment.Bytes, "fragment"));

    public static Proto.CommandFailure Write(CommandFailure failure) => new()
    {
        Effect = WireEnum<FailureEffect, Proto.FailureEffect>.Write(failure.Effect, "effect of a failure"),
        Type = failure.Type,
        Message = failure.Message,
        Refusal = failure.Refusal is { } refusal ? Write(refusal) : null,
    };

    public static CommandFailure Read(Proto.CommandFailure failure) =>
        new(WireEnum<FailureEffect, Proto.FailureEffect>.Read(failure.Effect, "effect of a failure"), failure.Type,
            failure.Message) { Refusal = Read(failure.Refusal) };

    public static Proto.RefusalData Write(RefusalData refusal) =>
        new() { Status = refusal.Status, Detail = refusal.Detail is { } detail ? EntryFormat.Write(detail) : null };

    public static RefusalData? Read(Proto.RefusalData? refusal) => refusal is null ? null
        : RefusalData.IsValid(refusal.Status)
            ? new(refusal.Status, refusal.Detail is { } detail ? EntryFormat.Read(detail, "detail") : null)
            : throw WireChecks.Bad($"its refusal has the status {refusal.Status}");

    /// <summary>Validates an offset in a large payload, or the length of a piece of it.</summary>
    public static int Offset(int bytes) => bytes >= 0 ? bytes : throw WireChecks.Bad($"its offset {bytes} is negative");

    static Proto.FailureRecord.Types.Command Write(FailedCommand command) => new()
    {
        Index = command.Index.Value,
        Stamp = command.Stamp is not { } stamp ? null : new Proto.SessionCommand
            { Session = stamp.Session.Value, Sequence = stamp.Sequence, LowestUnanswered = stamp.LowestUnanswered },
        Failure = Write(command.Failure),
    };

    static FailedCommand Read(Proto.FailureRecord.Types.Command command) => new(
        WireChecks.Index(command.Index, "failed command's index"),
        command.Stamp is { } stamp ? SessionFormat.StampOf(stamp) : null,
        Read(WireChecks.Present(command.Failure, "failure")));
}
