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
        DiskFaults.Probability(Loss, nameof(NetworkFaults));
        DiskFaults.Probability(Duplication, nameof(NetworkFaults));
        DiskFaults.Probability(Stragglers, nameof(NetworkFaults));
        return this;
    }
}
