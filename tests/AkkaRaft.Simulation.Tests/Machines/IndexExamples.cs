namespace AkkaRaft.Simulation.Tests.Machines.Blogging;

public sealed record Publish(Article Article);

public sealed record FindArticle(string Slug) : IRaftQuery<Article?>;

public sealed record Tagged(string Tag) : IRaftQuery<Article[]>;

public sealed record Newest(string Author, string? Continuation = null)
    : IRaftQuery<TablePage<(string, DateOnly), Article>>;

public sealed record Article(int Id, string Slug, string Author, DateOnly Day, string[] Tags);

public sealed class Blog : TransactionalStateMachine
{
    public Blog()
    {
        var articles = Table("articles", (Article a) => a.Id);
        var bySlug = articles.UniqueIndex("slug", a => a.Slug);
        var byAuthor = articles.Index("author", a => (a.Author, a.Day));
        var byTag = articles.MultiIndex("tag", a => a.Tags);

        Command((Publish c) => articles.Add(c.Article));   // refused if the slug is taken
        Query((FindArticle q) => bySlug.Find(q.Slug));
        Query((Newest q) => byAuthor.Matching(q.Author).Reverse().Page(20, q.Continuation));
        Query((Tagged q) => byTag[q.Tag].Values.Take(100).ToArray());
    }
}

public sealed record Login(string Token, DateTimeOffset Until);

public sealed record LogIn(string Token);

public sealed record IsLoggedIn(string Token) : IRaftQuery<bool>;

public sealed record CountLogins : IRaftQuery<int>;

public sealed class Logins : TransactionalStateMachine
{
    public Logins()
    {
        var logins = Table("logins", (Login login) => login.Token);
        logins.ExpireAt(login => login.Until);
        Command((LogIn c) => logins.Add(new Login(c.Token, Clock.GetUtcNow().AddHours(8))));
        Query((IsLoggedIn q) => logins.ContainsKey(q.Token));
        Query((CountLogins _) => logins.Count);
    }
}

public sealed record Deposit(string Account, decimal Amount);

public sealed record TotalBalance : IRaftQuery<decimal>;

public sealed class Savings : TransactionalStateMachine
{
    public Savings()
    {
        var balances = Table<string, decimal>("balances");
        Command((Deposit c) => balances[c.Account] = balances.GetValueOrDefault(c.Account) + c.Amount);
        LongQuery((TotalBalance _) => balances.Values.Sum());
    }
}

/// <summary>Runs the examples of docs/indexes.md and docs/long-queries.md.</summary>
public sealed class IndexExamples
{
    [Fact]
    public void Articles_are_found_by_each_index_and_a_slug_is_used_once()
    {
        using var blog = new MachineTester<Blog>();
        var first = new Article(1, "raft", "ann", new DateOnly(2030, 5, 1), ["logs", "votes"]);
        blog.Apply(new Publish(first));
        blog.Apply(new Publish(new Article(2, "paxos", "ann", new DateOnly(2030, 6, 1), ["votes"])));

        var refused = Should.Throw<RequestRefusedException>(() => blog.Apply(new Publish(first with { Id = 3 })));
        refused.Status.ShouldBe(409);
        refused.Detail.ShouldBe(new DuplicateKey("articles", "slug"));

        blog.Query(new FindArticle("raft"))!.Id.ShouldBe(1);
        blog.Query(new Newest("ann")).Rows.Select(row => row.Value.Id).ShouldBe([2, 1]);
        blog.Query(new Tagged("votes")).Select(article => article.Id).ShouldBe([1, 2]);
    }

    [Fact]
    public void A_login_is_removed_after_its_time()
    {
        using var logins = new MachineTester<Logins>();
        logins.Apply(new LogIn("token"));
        logins.AdvanceTime(TimeSpan.FromHours(7));
        logins.Query(new IsLoggedIn("token")).ShouldBeTrue();

        logins.AdvanceTime(TimeSpan.FromHours(1));

        logins.Query(new CountLogins()).ShouldBe(0);
    }

    [Fact]
    public void A_long_query_sums_all_accounts()
    {
        using var savings = new MachineTester<Savings>();
        savings.Apply(new Deposit("ann", 3));
        savings.Apply(new Deposit("bob", 4));

        savings.Query(new TotalBalance()).ShouldBe(7);
    }
}
