using System.CommandLine;
using AkkaRaft.Tool;

namespace AkkaRaft.Tests.Backups;

/// <summary>The options with which an operator searches a log.</summary>
public sealed class LogOptionTests
{
    [Theory]
    [InlineData("2030-01-31 23:05:00.123+09")]
    [InlineData("2030-01-31T14:05:00.123000089Z")]
    [InlineData("2030-01-31T15:05:00,123000000+01:00")]
    [InlineData("2030-01-31 08:35:00.123 -0530")]
    [InlineData("2030-01-31 14:05:00.123 UTC")]
    public void A_time_is_read_as_other_programs_print_it(string time) => Parse("--since", time)
        .GetValue<DateTimeOffset?>("--since").ShouldBe(new DateTimeOffset(2030, 1, 31, 14, 5, 0, 123, TimeSpan.Zero));

    [Theory, InlineData("2030-01-31T14:05:00"), InlineData("2030-01-09"), InlineData("2030-01-31 14:05 CST")]
    public void A_time_without_a_clear_zone_is_refused(string time) =>
        Parse("--since", time).Errors.ShouldHaveSingleItem().Message.ShouldContain("zone");

    [Theory]
    [InlineData("17", "17", true), InlineData("170", "17", false), InlineData("\"17\"", "17", true)]
    [InlineData("\"ann\"", "ann", true), InlineData("\"ann\"", "\"ann\"", true), InlineData("\"anna\"", "ann", false)]
    [InlineData("[\"a\",1]", "a", true), InlineData("[\"a\",1]", "[\"a\", 1]", true), InlineData("1.5", "1.50", true)]
    [InlineData("[\"a\",1]", "[\"a\",2]", false), InlineData("1", "[1,2]", false), InlineData("\"[1]\"", "[1]", true)]
    [InlineData("\"0000000a-0000-0000-0000-000000000000\"", "0000000A-0000-0000-0000-000000000000", true)]
    public void A_key_matches_as_a_whole_or_by_its_first_parts(string written, string wanted, bool matches) =>
        TransactionLines.HasWrite($$"""{"writes":[{"op":"remove","table":"t","key":{{written}}}]}""",
            new WriteFilter("t", wanted)).ShouldBe(matches);

    [Fact]
    public void Clearing_a_table_is_named_and_matches_each_of_its_keys()
    {
        const string json = """{"writes":[{"op":"clear","table":"t"},{"op":"send","key":"k"}]}""";

        TransactionLines.Of(json, listsWrites: false, null).Summary.ShouldBe("  writes: 1 clear of t, 1 send");
        TransactionLines.HasWrite(json, new WriteFilter("t", "k")).ShouldBeTrue();
        TransactionLines.HasWrite(json, new WriteFilter("other", "k")).ShouldBeFalse();
    }

    [Fact]
    public void A_skipped_copy_is_never_named_as_the_original()
    {
        var resent = new ResentCommands();
        bool[] areSkipped = [true, true, false, true];

        areSkipped.Select((isSkipped, place) => resent.OriginalOf(new RaftStoredEntry(
            new EntryId(new LogIndex(place + 1), new Term(1)), default, "command", "Pay",
            isSkipped ? """{"skipped":true}""" : "{}") { IsTransaction = true, Session = "1/1" })?.Value)
            .ToList().ShouldBe([null, null, null, 3]);
    }

    [Fact]
    public void The_copy_of_a_retry_names_the_first_command_with_its_idempotency_key()
    {
        var resent = new ResentCommands();
        var retry = new RaftStoredEntry(new EntryId(new LogIndex(200), new Term(1)), default, "command", "Pay",
            """{"repeats":100}""") { IsTransaction = true, Session = "1/1" };
        resent.OriginalOf(retry);

        resent.OriginalOf(retry with { Json = """{"skipped":true}""" }).ShouldBe(new LogIndex(100));
    }

    static ParseResult Parse(params string[] options) =>
        new LogCommand(new OperatorProgram("akkaraft", 0)).Create().Parse(["data", .. options]);
}
