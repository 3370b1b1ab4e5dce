namespace AkkaRaft.Node;

/// <summary>Removes items from the middle of a queue.</summary>
internal static class QueueFilter
{
    /// <summary>Calls the predicate once for each item, from the head on. The rest keep their order.</summary>
    public static void RemoveAll<T>(this Queue<T> queue, Func<T, bool> removes, Action<T>? onRemoved = null)
    {
        for (var left = queue.Count; left > 0; left--)
        {
            var next = queue.Dequeue();
            if (removes(next)) onRemoved?.Invoke(next);
            else queue.Enqueue(next);
        }
    }
}
