namespace AkkaRaft.Consensus;

/// <summary>
/// The entries of one journal write, kept as bytes to speed up a start. They were decoded once without an error. In an
/// <see cref="EntryList"/> it is the placeholder for each of its commands, and it never leaves that list.
/// </summary>
/// <param name="Id">The id of the first entry.</param>
/// <param name="Bytes">The bytes of each entry.</param>
/// <param name="Decode">Makes a new object at each call.</param>
internal sealed record PackedCommands(
    EntryId Id, IReadOnlyList<ReadOnlyMemory<byte>> Bytes, Func<ReadOnlyMemory<byte>, LogEntry> Decode)
    : LogEntry(Id, default)
{
    protected override int OwnSize => 0;

    public LogEntry At(LogIndex index) => Decode(Bytes[(int)(index - Index)]);
}
