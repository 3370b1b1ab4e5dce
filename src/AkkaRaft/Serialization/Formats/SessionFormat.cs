using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads the parts of messages and entries that belong to client sessions.</summary>
internal static class SessionFormat
{
    const uint CommandSession = (Proto.SessionCommand.SessionFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint CommandSequence = (Proto.SessionCommand.SequenceFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint CommandLowestUnanswered =
        (Proto.SessionCommand.LowestUnansweredFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint CommandPayload =
        (Proto.SessionCommand.CommandFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint CommandIsOrdered = (Proto.SessionCommand.IsOrderedFieldNumber << 3) | (uint)WireFormat.WireType.Varint;

    /// <summary>The version of a batch with a session.</summary>
    public const uint BatchVersion = 2;

    /// <summary>The version that marks an ordered batch.</summary>
    public const uint OrderedBatchVersion = 3;

    /// <summary>Writes the session command of an entry that has a stamp.</summary>
    public static void WriteCommand(ref BackwardWriter writer, CommandEntry entry)
    {
        var stamp = CheckStamp(entry.Stamp!.Value);
        writer.Int64(CommandIsOrdered, entry.IsOrdered ? 1 : 0);
        var end = writer.Start;
        EntryFormat.Write(ref writer, entry.Command);
        writer.Frame(CommandPayload, end);
        writer.Int64(CommandLowestUnanswered, stamp.LowestUnanswered);
        writer.Int64(CommandSequence, stamp.Sequence);
        writer.Int64(CommandSession, stamp.Session.Value);
    }

    /// <summary>Like <see cref="EntryFormat.TryRead"/>, for a session command.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static Payload? TryReadCommand(ReadOnlyMemory<byte> command, out SessionStamp? stamp, out bool isOrdered)
    {
        var (session, sequence, lowestUnanswered) = (0L, 0L, 0L);
        Payload? read = null;
        (stamp, isOrdered) = (null, false);
        var fields = new MessageFields(command);
        while (fields.MoveNext())
        {
            switch (fields.Tag)
            {
                case CommandSession:
                    session = fields.Int64();
                    break;
                case CommandSequence:
                    sequence = fields.Int64();
                    break;
                case CommandLowestUnanswered:
                    lowestUnanswered = fields.Int64();
                    break;
                case CommandPayload:
                    read = EntryFormat.TryRead(fields.Bytes(), "command");
                    break;
                case CommandIsOrdered:
                    isOrdered = fields.Int64() != 0;
                    break;
                default:
                    return null;
            }
        }

        if (read is null || !fields.AreInOrder) return null;
        stamp = CheckStamp(new SessionStamp(new LogIndex(session), sequence, lowestUnanswered));
        return read;
    }

    public static SessionStamp StampOf(Proto.SessionCommand command) =>
        CheckStamp(new SessionStamp(new LogIndex(command.Session), command.Sequence, command.LowestUnanswered));

    public static Proto.SessionLimits Write(SessionLimits limits) => new()
    {
        TimeoutMs = Milliseconds(limits.Timeout),
        MaxSessions = AtLeastOne(limits.MaxSessions, "max sessions"),
        MaxResults = AtLeastOne(limits.MaxResults, "max results"),
        MaxResultBytes = AtLeastOne(limits.MaxResultBytes, "max result bytes"),
    };

    public static Proto.SessionLimits Write(OpenSessionEntry open)
    {
        var written = Write(open.Limits);
        if (open.Name is { } name) written.Name = Session(name.Value).Value;
        return written;
    }

    public static OpenSessionEntry Read(Proto.SessionLimits open, EntryId id, DateTimeOffset time, LogMoment moment)
    {
        if ((open.Name != 0) != moment.Rules.NamesSessions)
            throw WireChecks.Bad($"its entry {id} opens a session of another format than its own, {moment.Format}");
        return new OpenSessionEntry(id, time, Read(open))
            { Moment = moment, Name = open.Name == 0 ? null : Session(open.Name) };
    }

    public static SessionLimits Read(Proto.SessionLimits? limits)
    {
        WireChecks.Present(limits, "session limits");
        return new SessionLimits(
            Timeout(limits.TimeoutMs), AtLeastOne(limits.MaxSessions, "max sessions"),
            AtLeastOne(limits.MaxResults, "max results"),
            AtLeastOne(limits.MaxResultBytes, "max result bytes"));
    }

    public static Proto.KeepSession Write(KeepSessionEntry keep) => new()
    {
        Session = Session(keep.Session.Value).Value,
        LowestUnanswered = WireChecks.Sequence(keep.LowestUnanswered, "lowest unanswered"), Closes = keep.Closes,
    };

    public static KeepSessionEntry Read(Proto.KeepSession keep, EntryId id, DateTimeOffset time) =>
        new(id, time, Session(keep.Session), WireChecks.Sequence(keep.LowestUnanswered, "lowest unanswered"),
            keep.Closes);

    public static Proto.SessionGrant Write(SessionGrant grant) =>
        new() { TimeoutMs = Milliseconds(grant.Timeout), MaxResults = AtLeastOne(grant.MaxResults, "max results") };

    public static SessionGrant Read(Proto.SessionGrant grant) =>
        new(Timeout(grant.TimeoutMs), AtLeastOne(grant.MaxResults, "max results"));

    /// <summary>Sets the batch's session fields. A batch without a session keeps the older version.</summary>
    public static void Write(ProposeBatch batch, Proto.ClientRequestBatch written)
    {
        Check(batch);
        if (batch.Session is null && batch.Call is null) return;
        written.Version = batch.IsOrdered ? OrderedBatchVersion : BatchVersion;
        written.IsOrdered = batch.IsOrdered && batch.IsPacked;
        if (batch.Session is { } session)
        {
            written.Session = session.Id.Value;
            written.LowestUnanswered = session.LowestUnanswered;
        }

        if (batch.Call is { } call)
            written.SessionCall = new Proto.SessionCall { RequestId = call.RequestId, Act = Write(call.Action) };
    }

    public static ProposeBatch Read(Proto.ClientRequestBatch written, ProposeBatch batch)
    {
        var read = batch with
        {
            Session = written.Session == 0
                ? null
                : new BatchSession(new LogIndex(written.Session), written.LowestUnanswered),
            Call = written.SessionCall is { } call ? new SessionCall(call.RequestId, Read(call.Act)) : null,
            IsOrdered = written.Version == OrderedBatchVersion || written.IsOrdered,
        };
        if (written.Version < BatchVersion && (read.Session is not null || read.Call is not null))
            throw WireChecks.Bad($"it belongs to a session, but its format version is {written.Version}");
        return Check(read);
    }

    static ProposeBatch Check(ProposeBatch batch)
    {
        if (batch.Session is { } session)
        {
            Session(session.Id.Value);
            WireChecks.Sequence(session.LowestUnanswered, "lowest unanswered");
            foreach (var request in batch.Requests)
                CheckStamp(new SessionStamp(session.Id, request.Sequence, session.LowestUnanswered));
        }
        else if (batch.IsOrdered || batch.Requests.Any(request => request.Sequence != 0))
        {
            throw WireChecks.Bad("it has a sequence and no session");
        }

        if (batch.Call is { } call && (call.Action == SessionAction.Open) != (batch.Session is null))
            throw WireChecks.Bad("it opens a session while in one, or keeps or closes a session without naming it");
        return batch;
    }

    public static SessionStamp CheckStamp(SessionStamp stamp)
    {
        Session(stamp.Session.Value);
        WireChecks.Sequence(stamp.Sequence);
        WireChecks.Sequence(stamp.LowestUnanswered, "lowest unanswered");
        if (stamp.LowestUnanswered > stamp.Sequence)
            throw WireChecks.Bad($"its lowest unanswered {stamp.LowestUnanswered} is above its sequence "
                + $"{stamp.Sequence}");
        return stamp;
    }

    public static LogIndex Session(long value) =>
        WireChecks.Index(value, "session") is var id && id > LogIndex.Zero
        ? id
        : throw WireChecks.Bad("its session is 0");

    static int AtLeastOne(int value, string what) =>
        value > 0 ? value : throw WireChecks.Bad($"its {what} {value} is not positive");

    static long Milliseconds(TimeSpan time) =>
        time.Ticks > 0 && time.Ticks % TimeSpan.TicksPerMillisecond == 0 && time <= MaxTimeout
        ? time.Ticks / TimeSpan.TicksPerMillisecond
        : throw WireChecks.Bad($"its session timeout {time} is not between 1 ms and {MaxTimeout.TotalDays:0} days, in "
        + "whole ms");

    static TimeSpan Timeout(long milliseconds) =>
        milliseconds > 0 && milliseconds <= MaxTimeout.Ticks / TimeSpan.TicksPerMillisecond
        ? TimeSpan.FromTicks(milliseconds * TimeSpan.TicksPerMillisecond)
        : throw WireChecks.Bad($"its session timeout {milliseconds} ms is not between 1 ms and "
        + $"{MaxTimeout.TotalDays:0} days");

    static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(365);

    static Proto.SessionAct Write(SessionAction act) =>
        WireEnum<SessionAction, Proto.SessionAct>.Write(act, "session act");

    static SessionAction Read(Proto.SessionAct act) =>
        WireEnum<SessionAction, Proto.SessionAct>.Read(act, "session act");
}
