using Akka;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace AkkaRaft.Persistence.Tests.Support;

internal static class Streams
{
    public static RaftReadJournal Queries(this ActorSystem system) =>
        system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);

    public static async Task<List<T>> All<T>(this Source<T, NotUsed> source, ActorSystem system) =>
        [.. await source.RunWith(Sink.Seq<T>(), system.Materializer()).WaitAsync(Entity.Patience)];

    public static async Task<List<object>> Events(this Source<EventEnvelope, NotUsed> source, ActorSystem system) =>
        (await source.All(system)).ConvertAll(envelope => envelope.Event);

    public static ISinkQueue<T> Open<T>(this Source<T, NotUsed> source, ActorSystem system) => source
        .RunWith(Sink.Queue<T>().WithAttributes(Attributes.CreateInputBuffer(1, 1)), system.Materializer());

    /// <summary>Null at the end.</summary>
    public static async Task<T?> Next<T>(this ISinkQueue<T> queue) where T : class =>
        await queue.PullAsync().WaitAsync(Entity.Patience) is { HasValue: true } next ? next.Value : null;

    public static object[] Texts(int count) => [.. Enumerable.Range(1, count).Select(number => $"e{number}")];
}
