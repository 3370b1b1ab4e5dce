using System.Runtime.CompilerServices;

namespace AkkaRaft.Simulation.Tests.Watching;

public sealed record Stock(int Key, int Value, TimeSpan? Lasts = null);

public sealed record Restock(int Key, int Value);

public sealed record Unstock(int Key);

public sealed record EmptyShelf;

public sealed record SetSign(int Value);

/// <summary>A query that the test names. Its handler is in <see cref="Shelf"/>.</summary>
public sealed record Glance(string How, int At = 0) : IRaftQuery<string>;

public sealed record LongGlance(int At) : IRaftQuery<string>;

/// <summary>Only the next build has a handler for it.</summary>
public sealed record NewGlance : IRaftQuery<string>;

public sealed record Jar(int Key, int Value, DateTimeOffset? Until);

/// <summary>One table with an index and expiry, which queries read in each way that there is.</summary>
public sealed class Shelf : TransactionalStateMachine
{
    /// <param name="runs">Counts the runs of queries.</param>
    /// <param name="migrates">Whether it is the next build, which renames a table.</param>
    public Shelf(StrongBox<int>? runs = null, bool migrates = false)
    {
        var jars = Table("jars", (Jar jar) => jar.Key);
        var byValue = jars.Index("value", jar => jar.Value);
        var sign = Cell<int>(migrates ? "sign" : "sing");
        jars.ExpireAt(jar => jar.Until);
        if (migrates)
        {
            Migration(2, () => DropTable("sing"));
            Query((NewGlance _) => $"{jars.Count}");
        }

        Command((Stock c) => { jars[c.Key] = new Jar(c.Key, c.Value, Entry.Time + c.Lasts); });
        Command((Restock c) => After(1.Seconds(), "restock", new Stock(c.Key, c.Value)));
        Command((Unstock c) => { jars.Remove(c.Key); });
        Command((EmptyShelf _) => jars.Clear());
        Command((SetSign c) => { sign.Value = c.Value; });
        LongQuery((LongGlance q) => $"{jars.Find(q.At)?.Value}");
        Query((Glance q) =>
        {
            runs?.Value += 1;
            return q.How switch
            {
                "key" => $"{jars.Find(q.At)?.Value}",
                "has" => $"{jars.ContainsKey(q.At)}",
                "sign" => $"{sign.Value}",
                "count" => $"{jars.Count}",
                "range" => Text(jars.Range(q.At, q.At + 10).Values),
                "first" => Text(jars.From(q.At).Values.Take(1)),
                "last" => Text(jars.Before(q.At).Reverse().Values.Take(1)),
                "index" => string.Join(' ', byValue[q.At].Values.Select(NameOf)),
                "indexed" => $"{byValue.ContainsKey(q.At)}",
                "many" => $"{Enumerable.Range(0, 1000).Count(jars.ContainsKey)}",
                "revision" => $"{GroupHistory.Revision}",
                "failing" => runs?.Value <= q.At ? throw new TimeoutException("It took too long.") : "done",
                "clock" => $"{Clock.GetUtcNow():T}",
                _ => jars.ContainsKey(q.At) ? throw new RequestRefusedException("It is private now.") : "open",
            };
        });
    }

    static string NameOf(Jar jar) => jar.Until is null ? $"{jar.Key}" : $"{jar.Key}*";

    static string Text(IEnumerable<Jar> jars) => string.Join(' ', jars.Select(jar => jar.Value));
}
