namespace AkkaRaft.Persistence.Formats;

/// <summary>What the sender of an operation knows of its id. The default admits anything.</summary>
/// <param name="Seen">The last event that its state is based on. Null for code that has not recovered.</param>
/// <param name="Writer">Its own <see cref="LastEvent.Writer"/>.</param>
internal readonly record struct Fence(LastEvent? Seen, ulong Writer)
{
    public static Fence Read(ref ByteReader reader)
    {
        var seen = new LastEvent(reader.Number(), reader.Fixed());
        return new Fence(seen.Highest < 0 ? null : seen, reader.Fixed());
    }

    public ByteWriter Write(ByteWriter writer) =>
        writer.Number(Seen?.Highest ?? -1).Fixed(Seen?.Writer ?? 0).Fixed(Writer);

    /// <summary>Whether the id ends with that event, or with a later number of the sender's own.</summary>
    public bool Admits(LastEvent last) =>
        Seen is not { } seen || last == seen || (last.Writer == Writer && last.Highest > seen.Highest);
}
