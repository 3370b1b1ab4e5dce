using AkkaRaft.TestKit.Kernel;
using AkkaRaft.TestKit.Network;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Observes a run for a report. It must not change the run or consume random numbers.</summary>
internal interface IClusterObserver
{
    void Sent(Packet packet);

    /// <summary>The network duplicated a packet. <see cref="Ended"/> follows for each copy.</summary>
    void Duplicated(Packet packet);

    void Ended(Packet packet, MessageFate fate);

    void Stepped(SimulatedNode node);

    void Starts(SimulatedNode node);

    void Crashed(SimulatedNode node, string what);

    void Paused(SimulatedNode node);

    void Resumed(SimulatedNode node);

    /// <summary>Links were cut or healed.</summary>
    void CutsChanged(string what);

    void NetworkChanged();

    void DiskChanged(SimulatedNode node);

    void DiskHangs(SimulatedNode node, TimeSpan duration);

    void LinksHang(SimulatedNode node, TimeSpan duration, string what);

    void ClockChanged(SimulatedNode node);

    /// <summary>Called just before all faults end.</summary>
    void FaultsEnded();

    void Logged(TraceLine line);

    void Failed(string problem, string what);
}
