namespace AkkaRaft.Persistence.Formats;

/// <summary>
/// Identifies the last event of a persistence id. The number alone does not: after a forced recovery of the group,
/// another writer may use a lost event's number.
/// </summary>
/// <param name="Highest">The highest sequence number, also if that event is deleted, or only a snapshot has it.</param>
/// <param name="Writer">The random token of the actor incarnation that wrote it; 0 after an import.</param>
internal readonly record struct LastEvent(long Highest, ulong Writer);

/// <summary>What is stored for each persistence id.</summary>
/// <param name="Last">What a writer must have seen.</param>
/// <param name="Offset">The last event's key in the events table. Each event points to its predecessor.</param>
/// <param name="DeletedTo">Events up to this number are deleted, even if their rows still exist.</param>
/// <param name="Unindexed">The weighted size of the events since the last one that got a row in the index.</param>
internal readonly record struct Head(LastEvent Last, long Offset, long DeletedTo, long Unindexed)
{
    public static Head Read(ReadOnlyMemory<byte> row)
    {
        var reader = new ByteReader(row);
        return new Head(new LastEvent(reader.Number(), reader.Fixed()), reader.Number(), reader.Number(),
            reader.Number());
    }

    public ReadOnlyMemory<byte> Write(ByteWriter writer) =>
        writer.Number(Last.Highest).Fixed(Last.Writer).Number(Offset).Number(DeletedTo).Number(Unindexed).Written;
}
