using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads an <see cref="EntryRun"/>, whose records have the same bytes everywhere.</summary>
internal static class RunFormat
{
    public static void Write(EntryRun run, Proto.Entry written)
    {
        written.Run = new Proto.EntryRun { Crc32 = run.Checksum };
        written.Run.Kinds.AddRange(run.Kinds.Select(kind =>
            new Proto.CommandKind { Serializer = kind.SerializerId, Manifest = WireChecks.Manifest(kind.Manifest) }));
        written.Records = UnsafeByteOperations.UnsafeWrap(run.Records);
    }

    /// <summary>Validates all records, so that no later access fails. The run keeps their memory.</summary>
    public static EntryRun Read(Proto.EntryRun head, ReadOnlyMemory<byte> records, EntryId first, DateTimeOffset time,
        LogMoment moment)
    {
        if (!moment.Rules.HasRuns) throw WireChecks.Bad($"its entry {first} is a run in format {moment.Format}");
        CommandKind[] kinds =
            [.. head.Kinds.Select(kind => new CommandKind(kind.Serializer, WireChecks.Manifest(kind.Manifest)))];
        var run = new EntryRun(first, time, moment, kinds, records, head.Crc32);
        if (run.Count < 2) throw WireChecks.Bad($"its run at entry {first} has fewer than two commands");
        if (!run.IsIntact)
            throw WireChecks.Bad($"its run at entry {first} does not have the checksum that was written with it");
        for (var index = run.Index; index <= run.LastIndex; index = index.Next)
        {
            if (run.RecordAt(index).Stamp is { } stamp) SessionFormat.CheckStamp(stamp);
        }

        return run;
    }
}
