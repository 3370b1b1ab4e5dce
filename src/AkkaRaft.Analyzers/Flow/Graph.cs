namespace AkkaRaft.Analyzers.Flow;

/// <summary>Graph traversal without recursion, since calls and assignments form cycles and long chains.</summary>
internal static class Graph
{
    /// <summary>The start nodes and all nodes reachable from them, each once, breadth first.</summary>
    public static IEnumerable<T> Reachable<T>(IEnumerable<T> starts, Func<T, IEnumerable<T>> next)
    {
        var seen = new HashSet<T>();
        var queue = new Queue<T>(starts.Where(seen.Add));
        while (queue.Count > 0)
        {
            var node = queue.Dequeue();
            yield return node;
            foreach (var neighbor in next(node).Where(seen.Add)) queue.Enqueue(neighbor);
        }
    }
}
