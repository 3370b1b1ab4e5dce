namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// However a handler reads a table with expiry, it finds exactly the rows whose time has not come, whether or not the
/// others have been removed.
/// </summary>
internal sealed class DueRowsAreAbsent : ClusterInvariant
{
    public override string Name => "Due Rows Are Absent";

    public override string Section => "docs/indexes.md";

    public override void OnRunBegins(NodeView node, HandlerSetting run, ClusterView cluster)
    {
        foreach (var (way, found, expected) in node.ExpiringReads())
            Holds(found == expected, cluster, $"a handler on {node} finds {found} rows by {way}, and not {expected}");
    }
}

/// <summary>One way in which a handler can read a table with expiry.</summary>
/// <param name="Way">For the report, such as a scan or an index.</param>
/// <param name="Found">The number of rows or index entries that it gives.</param>
/// <param name="Expected">That number for the stored rows that are not due.</param>
internal readonly record struct ExpiringRead(string Way, int Found, int Expected);
