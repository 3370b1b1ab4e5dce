using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

public sealed class DeterminismTests
{
    [Theory]
    [InlineData("Use([|DateTime.Now|]); Use([|DateTimeOffset.UtcNow|].AddDays(1)); Use([|DateTime.Today|]);")]
    [InlineData("Use([|Environment.TickCount64|]); Use([|Stopwatch.GetTimestamp()|]);")]
    [InlineData("var watch = Stopwatch.StartNew(); Use([|watch.Elapsed|]);")]
    [InlineData("Use([|TimeProvider.System.GetUtcNow()|]); Use([|Context.System.Scheduler.Now|]);")]
    [InlineData("Use([|Entry.Time.ToLocalTime()|]); Use([|Entry.Time.LocalDateTime|]); Use([|TimeZoneInfo.Local|]);")]
    [InlineData("Use(Entry.Time.UtcDateTime); Use(Entry.GroupClock); Use(nameof(DateTime.Now));")]
    public Task Clocks(string body) => Snippet.ShouldReport("AKR001", Handling(body));

    [Theory]
    [InlineData("Use([|Guid.NewGuid()|]); Use([|Guid.CreateVersion7(Entry.Time)|]);")]
    [InlineData("Use([|Random.Shared|].Next()); Use([|new Random()|].Next());")]
    [InlineData("Use([|System.Security.Cryptography.RandomNumberGenerator.GetInt32(6)|]);")]
    [InlineData("Use([|_random|].Next());", "readonly Random _random = new(42);")]
    [InlineData("Use([|Dice|].Next());", "static readonly Random Dice = new();")]
    [InlineData("Use(Entry.NewGuid()); Use(Entry.Random.Next()); Use(new Random(c.Number).Next());")]
    [InlineData("var dice = Entry.Random; Use(Roll(dice));", "static int Roll(Random random) => random.Next(6);")]
    public Task Randomness(string body, string members = "") => Snippet.ShouldReport("AKR002", Handling(body, members));

    [Theory]
    [InlineData("[|File.AppendAllText(c.Text, c.Text)|]; Use([|new StreamReader(c.Text)|]);")]
    [InlineData("""Use([|Environment.MachineName|]); Use([|Environment.GetEnvironmentVariable("A")|]);""")]
    [InlineData("Use([|_http.GetStringAsync(c.Text)|]);", "readonly System.Net.Http.HttpClient _http = new();")]
    [InlineData("Use([|_other.Propose(c)|]); Use([|_other.Query<int>(c)|]);", "readonly RaftGroup _other = null!;")]
    [InlineData("Use([|_sql.ExecuteScalar()|]);", "readonly System.Data.Common.DbCommand _sql = null!;")]
    [InlineData("[|c.Actor.Tell(1)|]; [|Sender.Tell(1, Self)|]; Use([|c.Actor.Ask<int>(1)|]);")]
    [InlineData("[|Context.System.EventStream.Publish(c)|];")]
    [InlineData("Use(new StreamReader(new MemoryStream()).ReadToEnd()); Use(Path.GetExtension(c.Text));")]
    [InlineData("Use(System.Net.IPAddress.Parse(c.Text)); Use(System.Net.Sockets.AddressFamily.InterNetwork);")]
    public Task Input_and_output(string body, string members = "") =>
        Snippet.ShouldReport("AKR003", Handling(body, members));

    [Theory]
    [InlineData("Command<Do>(c => [|Work()|]);")]
    [InlineData("Command((Do c) => [|Work()|]);")]
    [InlineData("Query<Ask>(q => [|Work()|]);")]
    [InlineData("Command<Do>([|Handle|]);", "async Task<int> Handle(Do c) => await Work();")]
    [InlineData("Command<Do>([|async c => { await Work(); }|]);")]
    [InlineData("Command<Do>(c => { _ = [|Work()|]; });")]
    [InlineData("Command<Do>(c => [|Work()|].Result);")]
    [InlineData("Command<Do>(c => [|Later()|]);", "async void Later() => await Work();")]
    [InlineData("Command<Do>(c => { [|Task.Run(() => 1)|].Wait(); [|Thread.Sleep(1)|]; });")]
    [InlineData("Command<Do>(c => { [|Parallel.For(0, 9, i => Use(i))|]; });")]
    [InlineData("Query<Ask>(q => [|Task.FromResult(1)|]);")]
    [InlineData("Command<Do>(c => { lock (this) Use(c); });")]
    public Task Tasks_and_threads(string constructor, string members = "") => Snippet.ShouldReport("AKR004",
        WithFields(constructor, members + " async Task<int> Work() { await Task.Delay(5); return 1; }"));

    [Theory]
    [InlineData("Use([|c.Text.GetHashCode()|] % 4); Use([|HashCode.Combine(c.Number, 1)|]);")]
    [InlineData("Use([|c.GetHashCode()|]); Use([|(c.Number, 1).GetHashCode()|]); Use([|c.Actor.GetHashCode()|]);")]
    [InlineData("Use(c.Number.GetHashCode()); Use(Guid.Empty.GetHashCode()); Use(DayOfWeek.Monday.GetHashCode());")]
    public Task Hash_codes(string body) => Snippet.ShouldReport("AKR006", Handling(body));

    [Theory]
    [InlineData("Use([|c.Text.ToUpper()|]); Use([|char.ToLower('I')|]); Use([|c.Number.ToString(\"N0\")|]);")]
    [InlineData("Use([|c.Price.ToString()|]); Use([|c.When.ToString(\"d\")|]); Use([|Convert.ToDouble(c.Text)|]);")]
    [InlineData("Use([|decimal.Parse(c.Text)|]); Use([|DateTime.TryParse(c.Text, out _)|]);")]
    [InlineData("""Use([|$"{c.Price} EUR"|]); Use("EUR " + [|c.Price|]); Use([|string.Format("{0}", c.When)|]);""")]
    [InlineData("""Use(new StringBuilder().Append([|c.Price|]).Append([|$"at {c.When}"|]));""")]
    [InlineData("""Use([|c.Text.StartsWith("a")|]); Use([|string.Compare(c.Text, "a")|]);""")]
    [InlineData("""Use([|c.Text.CompareTo("a")|]); Use([|StringComparer.CurrentCulture|]);""")]
    [InlineData("var all = c.Text.Split().ToList(); Use([|all.Order()|]); [|all.Sort()|]; Use([|all.Max()|]);")]
    [InlineData("Use([|new[] { c }.OrderBy(x => (x.Number, x.Text))|]); Use([|new SortedSet<string>()|]);")]
    [InlineData("Use(_map.First());", "readonly SortedDictionary<string, int> _map = [|[]|];")]
    [InlineData("Use(_set.Min);", "ImmutableSortedSet<string> _set = [|ImmutableSortedSet<string>.Empty|];")]
    [InlineData("""Use($"order-{c.Number:D5}-{c.Text}-{c.When:O}" + c.Number); Use(int.Parse(c.Text));""")]
    [InlineData("""Use(c.Text.ToUpperInvariant()); Use(c.Text.Contains("a")); Use(c.Text.IndexOf('a'));""")]
    [InlineData("""Use(c.Text.Equals("a")); Use(c.Text.Replace("a", "b")); Use(c.Number.ToString());""")]
    [InlineData("""Use(string.Create(CultureInfo.InvariantCulture, $"{c.Price}")); Use(c.When.ToString("O"));""")]
    [InlineData("""Use(FormattableString.Invariant($"{c.Price}")); Use(Convert.ToDouble(c.Number));""")]
    [InlineData("Use(c.Text.Split().Order(StringComparer.Ordinal)); Use(new[] { c }.OrderBy(x => x.Number));")]
    [InlineData("Use(_map.Count);", "readonly SortedDictionary<string, int> _map = new(StringComparer.Ordinal);")]
    public Task Culture(string body, string members = "") => Snippet.ShouldReport("AKR007", Handling(body, members));

    [Theory]
    [InlineData("""_log.Info("{0} at {1}", Environment.MachineName, DateTime.Now);""")]
    [InlineData("""Console.WriteLine($"{c.Price} {Guid.NewGuid()}"); Console.Error.WriteLine(DateTime.Now);""")]
    [InlineData("""var start = DateTime.UtcNow; Use(c); _log.Debug("took {0}", DateTime.UtcNow - start);""")]
    [InlineData("""var watch = Stopwatch.StartNew(); Use(c); watch.Stop(); _log.Debug($"{watch.Elapsed}");""")]
    [InlineData("""Log($"{c.Price} {DateTime.Now}");""", "void Log(string text) => _log.Info(text);")]
    [InlineData("_log.Info(Describe(c));", "static string Describe(Do c) => c.Price.ToString();")]
    [InlineData("_log.Info(_node);", "readonly string _node = Environment.MachineName;")]
    [InlineData("""throw new InvalidOperationException($"{c.Price} is too much");""")]
    [InlineData("""var now = [|DateTime.UtcNow|]; _log.Info("{0}", now); Use(now);""")]
    [InlineData("""var added = _seen.Add([|DateTime.UtcNow|]); _log.Info("{0}", added);""",
        "readonly HashSet<DateTime> _seen = [];")]
    public Task A_value_that_is_only_logged_may_differ(string body, string members = "") => Snippet.ShouldReport(
        "AKR001", Handling(body, members + " readonly ILoggingAdapter _log = Context.GetLogger();"));

    [Fact]
    public Task Queries_and_other_code_need_not_be_deterministic() => Snippet.ShouldReport("", WithFields(
        "Use(DateTime.Now); Query<Ask>(q => q.Text.ToUpper() + Guid.NewGuid() + Environment.MachineName);",
        "protected override void OnMessage(object message) => Sender.Tell(Task.FromResult(DateTime.Now));"));
}
