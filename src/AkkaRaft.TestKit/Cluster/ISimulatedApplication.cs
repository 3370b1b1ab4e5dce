namespace AkkaRaft.TestKit.Cluster;

/// <summary>Code that runs in a cluster's processes beside the operations, and checks its own guarantees.</summary>
internal interface ISimulatedApplication
{
    /// <summary>Called before time advances, to start the application in new processes.</summary>
    void KeepRunning();

    /// <summary>Whether commands of this type come from the application, and not from a client's operation.</summary>
    bool Proposes(string manifest);

    /// <summary>After the faults: runs the cluster until the application's liveness conditions hold.</summary>
    void RunUntilLive(TimeSpan until);
}
