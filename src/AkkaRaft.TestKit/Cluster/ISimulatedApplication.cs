namespace AkkaRaft.TestKit.Cluster;

/// <summary>Code that runs in a cluster's processes beside the operations, and checks its own guarantees.</summary>
internal interface ISimulatedApplication
{
    /// <summary>Before time passes: starts in processes that are new.</summary>
    void KeepRunning();

    /// <summary>Whether a committed command of this type is its own, and so of no operation.</summary>
    bool Proposes(string manifest);

    /// <summary>After the faults: runs the cluster until the application has what it must get.</summary>
    void Settle(TimeSpan until);
}
