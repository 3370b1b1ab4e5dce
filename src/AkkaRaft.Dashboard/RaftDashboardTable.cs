namespace AkkaRaft.Dashboard;

/// <summary>A dashboard table that shows part of a group's state to every viewer.</summary>
/// <param name="title">The table's heading.</param>
/// <param name="columns">The headings of its columns.</param>
/// <param name="read">Gives the rows, with a text for each column. It is called whenever the page polls the nodes, with
/// the page's own client of the group. The page takes the first 200 rows, and cancels the token after a second.</param>
public sealed class RaftDashboardTable(string title, IReadOnlyList<string> columns,
    Func<RaftClient, CancellationToken, IAsyncEnumerable<IReadOnlyList<string>>> read)
{
    /// <summary>The table's heading.</summary>
    public string Title { get; } = title ?? throw new ArgumentNullException(nameof(title));

    /// <summary>The headings of its columns.</summary>
    public IReadOnlyList<string> Columns { get; } = [.. columns ?? throw new ArgumentNullException(nameof(columns))];

    /// <summary>The group that has the table. Null: every group that answers its query.</summary>
    /// <remarks>With null, a group whose first answer is a <see cref="QueryFailedException"/> is taken to run another
    /// state machine, and is not asked again.</remarks>
    public GroupId? Group { get; init; }

    internal Func<RaftClient, CancellationToken, IAsyncEnumerable<IReadOnlyList<string>>> Read { get; } =
        read ?? throw new ArgumentNullException(nameof(read));
}
