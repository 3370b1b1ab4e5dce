using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using AkkaRaft.Events;

namespace AkkaRaft.Tests.Repository.Manual;

// What pages of the manual show. It only has to compile; ReadmeTests finds each example of a page here.
#pragma warning disable CA1822, IDE0051

public sealed record Add(long Amount);

public sealed record Get;

/// <summary>docs/state-machines.md, snapshots.</summary>
public sealed class LargeMap : RaftStateMachine
{
    readonly ImmutableList<string> _map = [];

    public LargeMap()
    {
        Snapshot(
            take: () => Lines(_map),
            restore: async pieces => { await foreach (var piece in pieces) Read(piece); });
    }

    static async IAsyncEnumerable<ReadOnlyMemory<byte>> Lines(ImmutableList<string> map)
    {
        foreach (var line in map) yield return Encoding.UTF8.GetBytes(line);
        await Task.CompletedTask;
    }

    static void Read(ReadOnlyMemory<byte> piece) => _ = piece.Length;
}

/// <summary>docs/state-machines.md, several groups.</summary>
public sealed class Shop : ReceiveActor
{
    public Shop() => ReceiveAsync<Get>(async _ =>
    {
        var orders = Raft.Get(Context.System).Group("orders");
        var later = await Raft.Get(Context.System).WhenStarted("orders");   // also when it has not been started yet
        Sender.Tell(orders == later);
    });
}

/// <summary>docs/client.md</summary>
public static class Client
{
    public static async Task<bool> Use(ActorSystem system)
    {
        await using var client = RaftClient.Create(system, RaftClientSettings.Create(system));
        var total = await client.Propose<long>(new Add(3));
        var same = await client.Query<long>(new Get());
        return total == same;
    }

    public static async Task<string> Answer(RaftGroup group, long amount)
    {
        try
        {
            return $"{await group.Propose<long>(new Add(amount))}";
        }
        catch (Exception error) when (error is IRaftFailure { IsSurelyNotApplied: true })
        {
            return "503 Try again";
        }
        catch (OutcomeUnknownException)
        {
            return "500 Look whether it was applied";
        }
    }

    public static async Task Read(RaftGroup group)
    {
        await group.Query<long>(new Get());                                                     // linearizable, at the leader
        await group.Query<long>(new Get(), new ReadOptions { From = ReadFrom.LocalNode });      // linearizable, at this node
        await group.Query<long>(new Get(), ReadConsistency.Lease);                              // by the leader's lease

        var written = await group.Client.ProposeDetailed<long>(new Add(3));
        var ownWrites = new ReadOptions { Consistency = ReadConsistency.Local, MinIndex = written.Index };
        await group.Query<long>(new Get(), ownWrites);                                          // this node's own state
    }
}

/// <summary>docs/membership.md and docs/monitoring.md</summary>
public static class Operator
{
    public static async Task Change(RaftGroup group)
    {
        await group.Client.AddMember(RaftMember.Parse("4=10.0.0.4:4051"));   // a learner first; it votes when it has caught up
        await group.Client.WaitUntilVoter(NodeId.Parse("4"));
        await group.Client.ReplaceMember(NodeId.Parse("2"), RaftMember.Parse("5=10.0.0.5:4051"));
    }

    public static async Task Watch(ActorSystem system, RaftGroup group, IActorRef actor)
    {
        Console.WriteLine(await group.GetStatus());     // this node; client.GetStatus(node) asks any other
        Console.WriteLine(await group.Diagnose());      // why is there no leader, why is nothing committed
        system.EventStream.Subscribe(actor, typeof(RaftEvent));
    }
}
