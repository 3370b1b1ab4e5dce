using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Streams.Supervision;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Hosting.Starting;

/// <summary>One call of <c>WithRaftProjection</c>. It runs the query of each journal as a stream.</summary>
internal sealed record DeclaredProjection(Type Machine, string Name, Func<ActorSystem, IEnumerable<string>> Journals,
    Func<ActorSystem, string, Offset, Source<EventEnvelope, NotUsed>> Query, Func<EventEnvelope, object?> Command)
{
    static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<DeclaredProjection>> Declared = [];

    public static List<ProjectionSource> SourcesOf(AkkaConfigurationBuilder akka, Type machine, ActorSystem system) =>
        [.. Declared.GetOrCreateValue(akka).Where(one => one.Machine == machine).SelectMany(one => one.In(system))];

    public void AddTo(AkkaConfigurationBuilder akka)
    {
        var all = Declared.GetOrCreateValue(akka);
        if (all.Exists(other => other.Machine == Machine && other.Name == Name))
            throw new ArgumentException($"{Machine.Name} has two projections named \"{Name}\", which would share one "
                + "offset. Give each a name of its own.");

        all.Add(this);
        akka.AddStartup((_, _) =>
        {
            if (!GroupStarts.DeclaredNodes(akka).Exists(node => node.Type == Machine))
                throw new InvalidOperationException($"The projection \"{Name}\" would never run: the leader of "
                    + $"{Machine.Name} runs it, and this process has no such node. The host stops. Declare it in the "
                    + $"processes that call WithRaft<{Machine.Name}>.");
        });
    }

    List<ProjectionSource> In(ActorSystem system)
    {
        var journals = Journals(system).Distinct().ToList();
        if (journals.Count == 0)
            throw new InvalidOperationException($"The projection \"{Name}\" would never run, because its list of "
                + "journals is empty. Name at least one.");

        return journals.ConvertAll(one => new ProjectionSource(new(Name, one), run => Start(system, one, run)));
    }

    [SuppressMessage("ApiDesign", "RS0030", Justification = "Creating a query may block. No simulation runs this.")]
    [SuppressMessage("Design", "CA1031", Justification = "Whatever a source throws stops its projection.")]
    void Start(ActorSystem system, string journal, ProjectionRun run) => _ = Task.Run(async () =>
    {
        try
        {
            await Query(system, journal, run.After == 0 ? Offset.NoOffset() : Offset.Sequence(run.After))
                .Via(run.Cancellation.AsFlow<EventEnvelope>(cancelGracefully: true))
                .Via(Into(run))
                .RunWith(Sink.Ignore<bool>(), system.Materializer()).NoContext();
            run.End(error: null);
        }
        catch (Exception cause)
        {
            run.End(cause);
        }
    });

    // An application's own supervision could resume after an error, and so skip an event.
    Flow<EventEnvelope, bool, NotUsed> Into(ProjectionRun run) => Flow.Create<EventEnvelope>()
        .SelectAsync(1, envelope => run.Add(OffsetOf(envelope), envelope.Timestamp, () => Command(envelope)).AsTask())
        .TakeWhile(goesOn => goesOn)
        .WithAttributes(ActorAttributes.CreateSupervisionStrategy(Deciders.StoppingDecider));

    static long OffsetOf(EventEnvelope envelope) => envelope.Offset is Sequence { Value: >= 0 } sequence
        ? sequence.Value
        : throw new InvalidOperationException($"An event has the offset {envelope.Offset}. A projection needs a query "
            + "whose offsets are a Sequence, such as EventsByTag or AllEvents.");
}
