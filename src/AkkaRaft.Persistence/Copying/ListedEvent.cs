namespace AkkaRaft.Persistence.Copying;

/// <summary>An event as a query lists it, without its payload. The offset is 0 if it is not numeric.</summary>
internal sealed record ListedEvent(string PersistenceId, long SequenceNr, string[] Tags, long Timestamp, long Offset,
    int Bytes)
{
    /// <summary>Merges the event lists of all persistence ids into the journal's order.</summary>
    /// <remarks>Some plug-ins give global offsets in a query by id. For the others, the timestamps decide.</remarks>
    public static IEnumerable<ListedEvent> Merged(IReadOnlyCollection<IEnumerable<ListedEvent>> ids)
    {
        var byOffset = ids.SelectMany(events => events).Any(one => one.Offset > one.SequenceNr);
        return ids.SelectMany(Ranked).OrderBy(one => one.Rank).Select(one => one.Event);

        // A clock that went back must not reorder the events of an id.
        IEnumerable<(long Rank, ListedEvent Event)> Ranked(IEnumerable<ListedEvent> events)
        {
            var rank = long.MinValue;
            foreach (var one in events)
                yield return (rank = Math.Max(rank, byOffset ? one.Offset : one.Timestamp), one);
        }
    }
}
