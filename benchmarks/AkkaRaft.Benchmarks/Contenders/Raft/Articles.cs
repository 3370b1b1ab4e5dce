namespace AkkaRaft.Benchmarks.Contenders.Raft;

internal sealed record FindArticle(int Id);

internal sealed record Article(int Id, string Title, DateTimeOffset Published, string Text);

/// <summary>Mutable, so that a caller must get a copy of it.</summary>
internal sealed record Draft(int Id, string Title, DateTimeOffset Published)
{
    public string Text { get; set; } = "";
}

/// <summary>Typed rows, whose text is as long as the value that the harness writes.</summary>
internal sealed class Articles : TransactionalStateMachine
{
    public const string Immutable = "articles";
    public const string Mutable = "drafts";

    public Articles(bool areMutable)
    {
        if (areMutable) Declare((id, text) => new Draft(id, $"Draft {id}", Entry.Time) { Text = text });
        else Declare((id, text) => new Article(id, $"Article {id}", Entry.Time, text));
    }

    void Declare<T>(Func<int, string, T> create)
    {
        var rows = Table<int, T>("articles");
        Command<PutValue>(put => { rows[put.Key] = create(put.Key, new string('x', put.Value.Length)); });
        Query<FindArticle, T>(find => rows[find.Id]);
    }
}

/// <summary>Calls the node in its own process, as an injected <c>IRaft</c> does.</summary>
internal sealed class ArticleReader(RaftGroup group) : RaftStoreClient(group.Client)
{
    public override Task Read(int key) => group.Query<object>(new FindArticle(key));
}
