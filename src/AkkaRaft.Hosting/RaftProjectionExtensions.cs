using Akka;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using AkkaRaft.Hosting.Starting;

namespace AkkaRaft.Hosting;

/// <summary>Feeds the events of a journal into a state machine's tables, exactly once (docs/projections.md).</summary>
public static class RaftProjectionExtensions
{
    /// <summary>
    /// Turns each event of a query into a command, which the group applies exactly once and in order. It stores the
    /// query's offset in the command's own transaction.
    /// </summary>
    /// <remarks>
    /// The leader runs the projection, so every node of the group needs this call. Any exception stops it at that
    /// event, also a refusal of the handler. It is then retried, and appears in <c>akkaraft holds</c>.
    /// </remarks>
    /// <typeparam name="TMachine">The type that <c>WithRaft</c> is called with.</typeparam>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="name">The name under which the offset is stored. A new one reads all events again.</param>
    /// <param name="source">A live query by tag or of all events, from an offset. Its offsets are a
    /// <see cref="Sequence"/>.</param>
    /// <param name="command">Makes an event's command; null ignores the event. It may run more than once.</param>
    /// <exception cref="ArgumentException">The name is empty, too long, or declared already.</exception>
    public static AkkaConfigurationBuilder WithRaftProjection<TMachine>(this AkkaConfigurationBuilder akka, string name,
        Func<ActorSystem, Offset, Source<EventEnvelope, NotUsed>> source, Func<EventEnvelope, object?> command)
        where TMachine : TransactionalStateMachine
    {
        ArgumentNullException.ThrowIfNull(source);
        return akka.WithRaftProjection<TMachine>(name, _ => [""], (system, _, from) => source(system, from), command);
    }

    /// <summary>
    /// The same for several journals, each with its own offsets. Their events have no order among each other.
    /// </summary>
    /// <typeparam name="TMachine">The type that <c>WithRaft</c> is called with.</typeparam>
    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="name">The name under which the offsets are stored.</param>
    /// <param name="journals">Their names. One that is added after the projection's first start waits until
    /// <c>akkaraft projection set</c> gives it an offset.</param>
    /// <param name="source">A live query of the named journal, from an offset.</param>
    /// <param name="command">Makes an event's command; null ignores the event. It may run more than once.</param>
    /// <exception cref="ArgumentException">The name is empty, too long, or declared already.</exception>
    public static AkkaConfigurationBuilder WithRaftProjection<TMachine>(this AkkaConfigurationBuilder akka, string name,
        Func<ActorSystem, IEnumerable<string>> journals,
        Func<ActorSystem, string, Offset, Source<EventEnvelope, NotUsed>> source, Func<EventEnvelope, object?> command)
        where TMachine : TransactionalStateMachine
    {
        ArgumentNullException.ThrowIfNull(akka);
        ArgumentNullException.ThrowIfNull(journals);
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(command);
        new DeclaredProjection(typeof(TMachine), RaftSelection.Checked(name), journals, source, command).AddTo(akka);
        return akka;
    }
}
