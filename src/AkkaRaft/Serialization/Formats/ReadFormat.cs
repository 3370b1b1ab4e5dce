namespace AkkaRaft.Serialization;

/// <summary>Maps read-index messages and the consistency options of queries to and from Protobuf.</summary>
internal static class ReadFormat
{
    public static Proto.ReadIndexRequest Write(ReadIndexRequest m) =>
        new() { Request = WireChecks.Round(m.Request), ByLease = m.ByLease, Round = WireChecks.Round(m.Round) };

    public static Proto.ReadIndexReply Write(ReadIndexReply m) =>
        new() { Request = WireChecks.Round(m.Request), Index = WireChecks.Index(m.Index.Value, "index").Value };

    public static ReadIndexRequest Read(Proto.ReadIndexRequest m, NodeId from) =>
        new(from, WireChecks.Term(m.Term), WireChecks.Round(m.Request), m.ByLease)
            { Round = WireChecks.Round(m.Round) };

    public static ReadIndexReply Read(Proto.ReadIndexReply m, NodeId from) =>
        new(from, WireChecks.Term(m.Term), WireChecks.Round(m.Request), WireChecks.Index(m.Index, "index"));

    /// <summary>Sets the batch's consistency fields. A linearizable read at the leader needs none.</summary>
    public static void Write(QueryOptions terms, Proto.ClientRequestBatch batch)
    {
        batch.Consistency = WireEnum<ReadConsistency, Proto.ReadConsistency>.Write(terms.Consistency,
            "read consistency");
        batch.AnyNode = terms.AnyNode;
        batch.IsWatched = terms.IsWatched;
        batch.MinIndex = WireChecks.Index(terms.MinIndex.Value, "index").Value;
        batch.MaxStalenessUs = terms.MaxStaleness is { } staleness ? Math.Max(1, Micros(staleness)) : 0;
        batch.MaxWaitUs = Micros(terms.MaxWait);
    }

    public static QueryOptions Read(Proto.ClientRequestBatch batch) =>
        new(WireEnum<ReadConsistency, Proto.ReadConsistency>.Read(batch.Consistency, "read consistency"))
    {
        AnyNode = batch.AnyNode,
        IsWatched = batch.IsWatched,
        MinIndex = WireChecks.Index(batch.MinIndex, "index"),
        MaxStaleness = batch.MaxStalenessUs == 0 ? null : Time(batch.MaxStalenessUs),
        MaxWait = Time(batch.MaxWaitUs),
    };

    static long Micros(TimeSpan time) =>
        time >= TimeSpan.Zero && time <= QueryOptions.LongestTime
        ? time.Ticks / TimeSpan.TicksPerMicrosecond
        : throw WireChecks.Bad($"its time {time} is out of range");

    static TimeSpan Time(long micros) => micros >= 0 && micros <= (long)QueryOptions.LongestTime.TotalMicroseconds
        ? TimeSpan.FromTicks(micros * TimeSpan.TicksPerMicrosecond)
        : throw WireChecks.Bad($"its time of {micros} microseconds is out of range");
}
