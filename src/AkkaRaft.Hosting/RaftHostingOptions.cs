namespace AkkaRaft.Hosting;

/// <summary>How a host with Raft groups shuts down.</summary>
public sealed class RaftHostingOptions
{
    /// <summary>How long a host keeps serving after it has been asked to stop. Default 0.</summary>
    /// <remarks>
    /// Its nodes are not ready during this time, so load balancers move away. Make it longer than they need to notice,
    /// and shorter than <c>HostOptions.ShutdownTimeout</c>, within which everything must stop.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException">It is negative.</exception>
    public TimeSpan DrainTime
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            field = value;
        }
    }

    /// <summary>Whether the host stops, with exit code 1, when a node has failed permanently. Default true.</summary>
    /// <remarks>That includes a handler that never returns. Only a new process can start the node again.</remarks>
    public bool StopHostWithNode { get; set; } = true;
}
