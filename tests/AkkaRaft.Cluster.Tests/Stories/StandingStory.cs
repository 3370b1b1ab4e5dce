using System.Diagnostics;
using AkkaRaft.Dispatch;
using AkkaRaft.Events;

namespace AkkaRaft.Cluster.Tests.Stories;

/// <summary>
/// The threads that read the sockets also run the state machine and the journal. It runs alone: other stories that
/// start their systems in this process can delay its heartbeats beyond an election timeout.
/// </summary>
[Collection(nameof(StandingStory)), CollectionDefinition(nameof(StandingStory), DisableParallelization = true)]
public sealed class StandingStory : IAsyncLifetime
{
    /// <summary>Several election timeouts, and more than Akka.Cluster waits for a member.</summary>
    static readonly TimeSpan Long = TimeSpan.FromSeconds(5);

    readonly Clustered _clustered = new();

    public Task InitializeAsync() => _clustered.Found(3);

    public async Task DisposeAsync()
    {
        Stand.Ends.Set();
        await _clustered.DisposeAsync();
    }

    [Fact, Slow]
    public async Task A_blocked_handler_and_disk_cause_no_election_and_no_unreachable_member()
    {
        await _clustered.Holds("all are in the cluster",
            () => _clustered.Places.Values.All(place => place.Cluster.State.Members.Count == 3));
        // A rival of the first election changes its role once more, when it hears of the leader.
        await _clustered.Holds("one leads, and the others follow", () => _clustered.Places.Values
            .Select(place => place.All<RoleChanged>().LastOrDefault()?.To ?? RaftRole.Follower)
            .Where(role => role != RaftRole.Follower).SequenceEqual([RaftRole.Leader]));
        var leader = await _clustered.Leader();
        var changes = Changes();
        var disk = Props.Create(() => new Disk()).WithDispatcher(RaftDispatcher.Id);
        var disks = _clustered.Places.Values.Select(place => place.System.ActorOf(disk));

        foreach (var one in disks) one.Tell("sync");
        var command = _clustered[leader].Group!.Propose<bool>(new Stand(), Clustered.Patience);
        var standing = Stopwatch.StartNew();
        await _clustered.Holds("they have stood for long", () => standing.Elapsed > Long);

        Changes().ShouldBe(changes, "An election was held.");
        (await _clustered.Leader()).ShouldBe(leader);
        _clustered.Places.Values.ShouldAllBe(place => place.Cluster.State.Unreachable.IsEmpty);
        command.IsCompleted.ShouldBeFalse("It should have stood.");
        Stand.Ends.Set();
        await command;
    }

    int Changes() => _clustered.Places.Values.Sum(place => place.All<RoleChanged>().Count());

    sealed class Disk : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            DiskWait.Begin();
            Stand.Ends.Wait(Clustered.Patience);
            DiskWait.End();
        }
    }
}
