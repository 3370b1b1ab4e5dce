using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

public sealed class FixTests
{
    [Theory]
    [InlineData("DateTime.UtcNow.AddDays(1)", "Entry.Time.UtcDateTime.AddDays(1)")]
    [InlineData("DateTimeOffset.Now", "Entry.Time")]
    [InlineData("TimeProvider.System.GetUtcNow()", "Entry.Time")]
    [InlineData("Guid.NewGuid()", "Entry.NewGuid()")]
    [InlineData("Random.Shared.Next(6)", "Entry.Random.Next(6)")]
    [InlineData("new Random().Next(6)", "Entry.Random.Next(6)")]
    [InlineData("c.Text.ToUpper()", "c.Text.ToUpper(CultureInfo.InvariantCulture)")]
    [InlineData("c.Text?.ToLower()", "c.Text?.ToLower(CultureInfo.InvariantCulture)")]
    [InlineData("double.TryParse(c.Text, out _)", "double.TryParse(c.Text, CultureInfo.InvariantCulture, out _)")]
    [InlineData("string.Format(\"{0}\", c.Price)", "string.Format(CultureInfo.InvariantCulture, \"{0}\", c.Price)")]
    [InlineData("$\"{c.Price:F2}\"", "string.Create(CultureInfo.InvariantCulture, $\"{c.Price:F2}\")")]
    [InlineData("c.Text.EndsWith(\"a\")", "c.Text.EndsWith(\"a\", StringComparison.Ordinal)")]
    [InlineData("c.Text.CompareTo(\"a\")", "string.CompareOrdinal(c.Text, \"a\")")]
    [InlineData("c.Text.Split().OrderBy(t => t)", "c.Text.Split().OrderBy(t => t, StringComparer.Ordinal)")]
    [InlineData("new SortedSet<string>()", "new SortedSet<string>(StringComparer.Ordinal)")]
    public async Task An_expression_becomes_its_equivalent(string before, string after) =>
        (await Snippet.Fixed(Handling($"Use({before});"))).ShouldBe(Handling($"Use({after});"));

    [Theory]
    [InlineData("Command<Do>(c => _all = _all.Add(1));", "Command<Do>(c => { _all = _all.Add(1); });")]
    [InlineData("Raft.Get(Context.System).Group(\"a\").Propose<int>(new Typed(1));",
        "Raft.Get(Context.System).Group(\"a\").Propose<long>(new Typed(1));")]
    [InlineData("SortedSet<string> s = []; Command<Do>(c => s.Min);",
        "SortedSet<string> s = new(StringComparer.Ordinal); Command<Do>(c => s.Min);")]
    public async Task A_line_of_the_constructor_is_corrected(string before, string after) =>
        (await Snippet.Fixed(WithFields(before, "ImmutableList<int> _all = [];")))
        .ShouldBe(WithFields(after, "ImmutableList<int> _all = [];"));

    [Theory]
    [InlineData("Use(Now());", "static DateTime Now() => DateTime.Now;")]
    [InlineData("Use(new Row());", "class Row { Guid _id = Guid.NewGuid(); }")]
    [InlineData("Use(_started);", "readonly DateTime _started = DateTime.Now;")]
    [InlineData("Use(_clock?.GetUtcNow());", "readonly TimeProvider? _clock = null;")]
    [InlineData("var Entry = 1; Use(DateTime.Now);", "")]
    public async Task There_is_no_fix_where_Entry_cannot_stand(string body, string members) =>
        (await Snippet.Fixed(Handling(body, members))).ShouldBeNull();
}
