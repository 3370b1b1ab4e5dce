using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using AkkaRaft.Coordination.Leases;

namespace AkkaRaft.Coordination.AkkaLeases;

/// <summary>
/// The connection to the coordination group, shared by Akka leases with equal settings. At its start it acquires and
/// releases a test lease (<see cref="LeaseTrial"/>), to reveal a wrong setup early.
/// </summary>
internal sealed class LeaseSource
{
    static readonly TimeSpan NoWait = TimeSpan.FromMilliseconds(1);

    readonly Func<TimeSpan?, CancellationToken, Task<RaftClient>> _find;
    readonly ActorSystem _system;
    readonly TimeSpan _duration;

    public LeaseSource(ExtendedActorSystem system, Func<TimeSpan?, CancellationToken, Task<RaftClient>> find,
        TimeoutSettings times, double drift)
    {
        (_system, _find, _duration) = (system, find, times.HeartbeatTimeout);
        Group = new Connection(find,
            new CoordinationOptions { LeaseDuration = LeaseTimes.InRange(_duration), ClockDriftBound = drift });
        Locks = new RaftLocks(Group);
        Trial = new LeaseTrial(system, Locks, _duration + times.OperationTimeout);
        system.RegisterOnTermination(Locks.Dispose);
        _ = Group.Detach(RunTrial);
    }

    public Connection Group { get; }

    public RaftLocks Locks { get; }

    public LeaseTrial Trial { get; }

    /// <summary>Checks the local setup. The group's node or client must have been started.</summary>
    public async Task CheckSetup()
    {
        LeaseTimes.Check(_system.Settings.Config, _duration);
        try
        {
            await _find(NoWait, CancellationToken.None).NoContext();
        }
        catch (GroupNotRunningException missing)
        {
            throw new ConfigurationException("RaftLease has no coordination group in this process, so the first "
                + "unreachable member would down the cluster. In a host, call AddRaftCoordination, and "
                + "WithRaftCoordination or WithRaftCoordinationClient. Without one, start the group that "
                + $"{RaftLease.ConfigPath}.group names, or set that to \"\" to connect as a client. {missing.Message}",
                missing);
        }
    }

    Task RunTrial()
    {
        try
        {
            LeaseTimes.Check(_system.Settings.Config, _duration);
        }
        catch (ConfigurationException wrong)
        {
            // Without a host, CheckSetup may never be called.
            Logging.GetLogger(_system, typeof(RaftLease)).Error("{0}", wrong.Message);
        }

        return Trial.Run();
    }
}
