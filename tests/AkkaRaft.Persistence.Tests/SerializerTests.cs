using System.Collections.Immutable;
using System.Runtime.Serialization;
using Akka.Streams;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Tests;

public sealed class SerializerTests : IAsyncLifetime
{
    readonly Group _group = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _group.DisposeAsync();

    [Fact]
    public async Task The_setting_holds_for_unbound_types_even_if_Akka_has_cached_another_choice()
    {
        var node = _group.Node(1, SecretSerializer.NamedIn("raft"));
        var entity = await new Entity(node).Write("bound");
        node.Serialization.Serialize(new Secret("a remote message"));

        await entity.Snapshot(new Secret("state"));
        await entity.Write(new Secret("event"));

        var state = await entity.Again().State();
        $"{state.Snapshot!.Snapshot} {state.Events.Single()}".ShouldBe("state event");
    }

    [Fact]
    public async Task A_type_that_cannot_be_read_back_is_refused_and_one_that_loses_a_field_is_reported()
    {
        var node = _group.Node(1, Warnings.On);
        var (entity, warning) = (new Entity(node), Warnings.Next(node, "stored as JSON"));

        (await entity.TryWrite(new Ambiguous(1))).ShouldBeOfType<Rejected>().Cause.Message.ShouldContain("Ambiguous");
        (await entity.Do(puppet => puppet.SaveSnapshot(new Ambiguous(1)))).ShouldBeOfType<SaveSnapshotFailure>();
        await entity.Write(new Handshake(entity.Actor), new Deposited(1), new Secret("word"));

        (await warning).ShouldContain("Secret.word");
    }

    [Fact]
    public async Task A_query_emits_all_events_before_an_unreadable_one_names_it_and_resumes_after_it()
    {
        var node = _group.Node(1, SecretSerializer.Bound);
        await new Entity(node).Write(new Secret("a"), "b");
        var entity = await new Entity(node).Write("c", new Secret(SecretSerializer.Retired), "d");
        List<string> seen = [];

        var error = await Record.ExceptionAsync(() => node.Queries().AllEvents(null)
            .RunForeach(envelope => seen.Add($"{envelope.Event}"), node.Materializer()).WaitAsync(Entity.Patience));

        seen.ShouldBe(["a", "b", "c"]);
        var offset = OffsetOf(error);
        error.Message.ShouldStartWith($"Event 2 of \"{entity.Id}\" at offset {offset.Value} cannot be read: No such");
        (await node.Queries().CurrentAllEvents(offset).Events(node)).ShouldBe(["d"]);
        (await Record.ExceptionAsync(entity.Again().State)).ShouldBeAssignableTo<SerializationException>()!
            .Message.ShouldStartWith($"Event 2 of \"{entity.Id}\"");

        static Sequence OffsetOf(Exception error) => (Sequence)error.ShouldBeOfType<UnreadableEventException>().Offset!;
    }

    [Fact]
    public void Fields_are_compared_through_collections_and_cycles_but_not_by_capacity()
    {
        FieldComparison.Difference(Graph("a", 1), Graph("a", 100)).ShouldBeNull();
        FieldComparison.Difference(Graph("a", 1), Graph("b", 1)).ShouldBe("Secret.word");

        static object Graph(string word, int capacity)
        {
            Dictionary<int, object> graph = new(capacity) { [1] = (new Secret(word), default(ImmutableArray<int>)) };
            return graph[2] = graph;
        }
    }

    /// <summary>JSON cannot choose a constructor.</summary>
    public sealed class Ambiguous(int number)
    {
        public Ambiguous(string text) : this(text.Length)
        {
        }

        public int Number => number;
    }
}
