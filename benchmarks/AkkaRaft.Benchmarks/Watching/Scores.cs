using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace AkkaRaft.Benchmarks.Watching;

public sealed record AddPoints(int Player, int Points);

/// <summary>Queries with another <paramref name="Viewer"/> are not equal, and so share no runs.</summary>
public sealed record ScoreOf(int Player, int Viewer = 0) : IRaftQuery<Score?>;

public sealed record Score(int Player, string Name, long Points);

/// <summary>A small row for each player.</summary>
public sealed class Scores : TransactionalStateMachine
{
    public Scores()
    {
        var scores = Table<int, Score>("scores");
        Command((AddPoints c) =>
        {
            var points = scores.GetValueOrDefault(c.Player)?.Points ?? 0;
            scores[c.Player] = new Score(c.Player, $"player {c.Player}", points + c.Points);
        });
        Query((ScoreOf q) => scores.GetValueOrDefault(q.Player));
    }
}

/// <summary>Stores the events that it is sent, with the tag of the projection.</summary>
internal sealed class Referee : ReceivePersistentActor
{
    public const string Tag = "points";

    public Referee()
    {
        RecoverAny(_ => { });
        Command<AddPoints[]>(events =>
        {
            PersistAll(events.Select(one => new Tagged(one, [Tag])), _ => { });
            DeferAsync(events.Length, count => Sender.Tell(count));
        });
    }

    public override string PersistenceId => "referee";
}
