namespace AkkaRaft.Tests.Node;

public sealed class StoredCommandsTests
{
    readonly StoredCommands _commands = new(new MachineStarted([typeof(string)], [], []), new NodeTestKit.TextCodec());

    /// <summary>Otherwise nodes would stop at this entry in a rolling upgrade.</summary>
    [Fact]
    public void Each_entry_is_read_when_the_types_may_have_changed()
    {
        _commands.WhyNot(Log("a", "b", "unreadable"), agreed: null).ShouldNotBeNull()
            .ShouldContain("entry 3/1 of the log cannot be applied");
        _commands.WhyNot(Log("a", "b", "c"), agreed: null).ShouldBeNull();
    }

    [Fact]
    public void Obsolete_is_the_last_entry_that_could_not_be_applied()
    {
        _commands.LastObsolete(Log("a", "unreadable", "unreadable", "b"), agreed: null).ShouldBe(new LogIndex(3));
        _commands.LastObsolete(Log("a", "b"), agreed: null).ShouldBe(LogIndex.Zero);
    }

    static EntryList Log(params string[] commands) =>
    [
        .. commands.Select((text, place) => new CommandEntry(
            new EntryId(new LogIndex(place + 1), new Term(1)), default, NodeTestKit.TextCodec.Of(text))),
    ];
}
