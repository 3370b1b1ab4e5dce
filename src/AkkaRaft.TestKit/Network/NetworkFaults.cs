namespace AkkaRaft.TestKit;

/// <summary>The faults of all links. Each link has its own random stream.</summary>
public sealed record NetworkFaults
{
    /// <summary>A quiet local network.</summary>
    public static NetworkFaults None { get; } = new();

    /// <summary>The shortest delay. Default 50 microseconds.</summary>
    public TimeSpan DelayMin { get; init; } = TimeSpan.FromMicroseconds(50);

    /// <summary>The longest delay, except for stragglers. Default 500 microseconds.</summary>
    public TimeSpan DelayMax { get; init; } = TimeSpan.FromMicroseconds(500);

    /// <summary>The share of messages that are lost.</summary>
    public double Loss { get; init; }

    /// <summary>The share of messages that arrive twice.</summary>
    public double Duplication { get; init; }

    /// <summary>The share of messages with up to <see cref="StragglerDelay"/> more.</summary>
    public double Stragglers { get; init; }

    /// <summary>The greatest extra delay of a straggler. Default 2 seconds.</summary>
    public TimeSpan StragglerDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Whether links keep the order of messages, as Akka.Remote does within a connection.</summary>
    public bool Ordered { get; init; } = true;

    /// <summary>Throws <see cref="ArgumentOutOfRangeException"/> for impossible values.</summary>
    internal NetworkFaults Checked()
    {
        if (DelayMin < TimeSpan.Zero || DelayMax < DelayMin)
            throw new ArgumentOutOfRangeException(nameof(DelayMax), DelayMax,
                $"NetworkFaults: {nameof(DelayMin)} = {DelayMin} and {nameof(DelayMax)} = {DelayMax} are not a range "
                + "of times.");
        if (StragglerDelay < TimeSpan.Zero)
            throw new ArgumentOutOfRangeException(nameof(StragglerDelay), StragglerDelay,
                "NetworkFaults: a message cannot come before it was sent.");
        foreach (var (name, value) in new[] { (nameof(Loss), Loss), (nameof(Duplication), Duplication),
            (nameof(Stragglers), Stragglers) })
        {
            if (value is not (>= 0 and <= 1))
                throw new ArgumentOutOfRangeException(name, value,
                    $"NetworkFaults: {name} = {value} is not a probability. Give a number from 0 to 1.");
        }

        return this;
    }
}

/// <summary>Counts messages and network faults.</summary>
internal sealed record NetworkCounters
{
    public long Sent { get; set; }

    public long Lost { get; set; }

    public long Duplicated { get; set; }

    /// <summary>Delayed by a stalled link.</summary>
    public long HeldUp { get; set; }

    public long Cut { get; set; }
}
