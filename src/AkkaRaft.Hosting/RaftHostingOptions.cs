namespace AkkaRaft.Hosting;

/// <summary>How a host with groups ends.</summary>
public sealed class RaftHostingOptions
{
    /// <summary>How long a host that was told to stop still answers. Default 0.</summary>
    /// <remarks>Its nodes are not ready from then on, so load balancers go elsewhere. Let it be longer than they need
    /// to notice, and shorter than <c>HostOptions.ShutdownTimeout</c>, in which all has to stop.</remarks>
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
    /// <remarks>Only a new process can start the node again.</remarks>
    public bool StopHostWithNode { get; set; } = true;
}
