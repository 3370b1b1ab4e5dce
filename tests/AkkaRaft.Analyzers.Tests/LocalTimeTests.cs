using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

/// <summary>A local DateTime that a transactional handler stores.</summary>
public sealed class LocalTimeTests
{
    const string Members = """
        Table<string, Visit> Visits => null!;
        Table<string, DateTime?> Times => null!;

        sealed record Visit(DateTime At)
        {
            public DateTimeOffset Left { get; set; }
            public DateTime Seen { get; set; }
            public void See(DateTime at) => Seen = at;
        }
        """;

    [Theory]
    [InlineData("Visits[c.Text] = new([|DateTime.Today|]);")]
    [InlineData("var due = [|DateTime.Now|].Date.AddDays(30) + TimeSpan.FromHours(1); Times[c.Text] = due;")]
    [InlineData("Times.Add(c.Text, c.Number > 0 ? [|c.When.ToLocalTime()|] : null);")]
    [InlineData("Visits[c.Text] = new(c.When) { Seen = [|Entry.Time.LocalDateTime|] };")]
    [InlineData("var v = Visits[c.Text]; v.See([|DateTime.Now|]); Visits[c.Text] = v;")]
    [InlineData("Visits[c.Text] = new(DateTime.Today.ToUniversalTime()) { Left = DateTime.Now };")]
    [InlineData("Use(DateOnly.FromDateTime(DateTime.Today)); Use(DateTime.Now - c.When); Use(c.When < DateTime.Now);")]
    public Task It_is_reported_where_it_reaches_data(string body) =>
        Snippet.ShouldReport("AKR018", InTransaction(body, Members));

    [Fact]
    public async Task The_advice_names_the_alternatives()
    {
        var found = await Snippet.Analyze(InTransaction("Times[c.Text] = DateTime.Today;", Members));

        found.ShouldHaveSingleItem().GetMessage(CultureInfo.InvariantCulture)
            .ShouldMatch(@"ToUniversalTime\(\).*DateOnly.*DateTimeOffset");
    }
}
