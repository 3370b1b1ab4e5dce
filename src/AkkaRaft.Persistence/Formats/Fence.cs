namespace AkkaRaft.Persistence.Formats;

/// <summary>A write's precondition, which rejects stale persistent actors. The default admits anything.</summary>
/// <param name="Seen">The last event that the actor's state is based on. Null for code that has not recovered.</param>
/// <param name="Writer">The random token of the actor incarnation that sends the write.</param>
internal readonly record struct Fence(LastEvent? Seen, ulong Writer)
{
    public static Fence Read(ref ByteReader reader)
    {
        var seen = new LastEvent(reader.Number(), reader.Fixed());
        return new Fence(seen.Highest < 0 ? null : seen, reader.Fixed());
    }

    public ByteWriter Write(ByteWriter writer) =>
        writer.Number(Seen?.Highest ?? -1).Fixed(Seen?.Writer ?? 0).Fixed(Writer);

    /// <summary>Whether the last stored event is the one that the sender saw, or a later one of its own.</summary>
    public bool Admits(LastEvent last) =>
        Seen is not { } seen || last == seen || (last.Writer == Writer && last.Highest > seen.Highest);
}
