namespace AkkaRaft.StateMachine;

/// <summary>A transaction in the log. It is no object, because most are read straight from their run.</summary>
/// <param name="Id">Its entry.</param>
/// <param name="Stamp">Its client's command.</param>
/// <param name="Kind">The manifest is the type of that command.</param>
/// <param name="Bytes">Compressed or not.</param>
internal readonly record struct LoggedTransaction(
    EntryId Id, SessionStamp? Stamp, CommandKind Kind, ReadOnlyMemory<byte> Bytes)
{
    /// <param name="entry">Its entry.</param>
    /// <param name="payload">The entry's command, or what its fragments have been joined to.</param>
    public static LoggedTransaction Of(CommandEntry entry, Payload payload) =>
        new(entry.Id, entry.Stamp, payload.Kind, payload.Bytes);

    public static LoggedTransaction In(EntryRun run, LogIndex index)
    {
        var record = run.RecordAt(index);
        return new(new EntryId(index, run.Term), record.Stamp, run.Kinds[record.Kind], run.BytesAt(index));
    }
}
