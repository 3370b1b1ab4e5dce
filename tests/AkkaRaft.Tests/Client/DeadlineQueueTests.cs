using AkkaRaft.Client;

namespace AkkaRaft.Tests.Client;

public sealed class DeadlineQueueTests
{
    [Fact]
    public void Deadlines_come_due_in_their_order_whatever_order_they_came_in()
    {
        var queue = new DeadlineQueue();
        var random = new Random(1);
        var all = Enumerable.Range(0, 5000).Select(number => Query(number, number + random.Next(3) * 100)).ToList();
        all.ForEach(queue.Add);
        foreach (var answered in all.Where(query => query.Sequence % 10 != 0)) End(answered);
        var open = all.Where(query => !query.IsOver).OrderBy(query => query.Deadline).ToList();

        foreach (var next in open)
        {
            queue.Due(next.Deadline - TimeSpan.FromTicks(1)).ShouldBeNull();
            queue.Due(next.Deadline).ShouldBeSameAs(next);
            End(next);
        }

        queue.Next().ShouldBeNull();

        void End(Operation operation)
        {
            queue.Ended();
            operation.Cancel(default);
        }
    }

    static CommandOrQuery Query(int number, int deadline) =>
        new(false, default, (TimeSpan.Zero, TimeSpan.FromSeconds(deadline))) { Sequence = number };
}
