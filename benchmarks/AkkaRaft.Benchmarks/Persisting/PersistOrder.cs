using System.Text.Json;

namespace AkkaRaft.Benchmarks.Persisting;

internal enum PersistWork
{
    /// <summary>One event after the other, until the limit on the machine's clock of milliseconds.</summary>
    Write,

    WriteTagged,

    /// <summary>As many events as the limit, in large atomic writes.</summary>
    Fill,

    /// <summary>Counts the events that the actor has replayed at its start.</summary>
    Recover,

    Stop,

    /// <summary>The p99 from a confirmation to a live query, in microseconds.</summary>
    Query,

    /// <summary>The longest write, in microseconds.</summary>
    Pause,

    /// <summary>The bytes of a backup.</summary>
    Backup,
    FindLeader,
}

/// <summary>Work for the actors whose ids begin with <c>Name</c>, on a journal of that plug-in id.</summary>
internal sealed record PersistOrder(string Journal, string Name, int Actors, PersistWork Work, long Limit = 0)
{
    public static PersistOrder Parse(string text) => JsonSerializer.Deserialize<PersistOrder>(text)!;

    public string ToText() => JsonSerializer.Serialize(this);
}
