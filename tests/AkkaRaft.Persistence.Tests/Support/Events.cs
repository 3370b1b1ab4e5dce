using Akka.Persistence.Journal;

namespace AkkaRaft.Persistence.Tests.Support;

public sealed record Unwritable
{
    public int Value => throw new InvalidOperationException($"{GetType().Name} cannot be serialized.");
}

public sealed record Handshake(IActorRef From);

/// <summary>The application's event, which <see cref="PairAdapter"/> stores as a <see cref="StoredPair"/>.</summary>
public sealed record Pair(string Tag, string Left, string Right);

public sealed record StoredPair(string Text);

/// <summary>Tags an event, and reads it back as two. It replaces the word "manifest" by the stored one.</summary>
public sealed class PairAdapter : IEventAdapter
{
    public static string Hocon(string plugins) => $$"""
        akka.persistence.journal.{{plugins}} {
          event-adapters.pair = "{{NameOf<PairAdapter>()}}"
          event-adapter-bindings { "{{NameOf<Pair>()}}" = pair, "{{NameOf<StoredPair>()}}" = pair }
        }
        """;

    public string Manifest(object evt) => "v2";

    public object ToJournal(object evt) =>
        evt is Pair pair ? new Tagged(new StoredPair($"{pair.Left} {pair.Right}"), [pair.Tag]) : evt;

    public IEventSequence FromJournal(object evt, string manifest) =>
        EventSequence.Create([.. ((StoredPair)evt).Text.Split(' ')
            .Select(object (part) => part == "manifest" ? manifest : part)]);

    static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";
}
