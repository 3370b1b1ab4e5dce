using AkkaRaft.Process.Tests.Mistakes;
using Microsoft.Extensions.Options;

namespace AkkaRaft.Process.Tests.Transactional;

/// <summary>This assembly as a program: one of this folder's machines, until a line of input.</summary>
internal static class PaymentsNode
{
    public const string Verb = "payments";

    public static async Task<int> Run(string node, string peers, string folder, string build)
    {
        RaftMember[] members = [.. peers.Split(',').Select(RaftMember.Parse)];
        var port = int.Parse(members.Single(member => member.Id.Value == node).Address.Split(':')[1]);
        var system = ActorSystem.Create(Verb, MistakenNode.Remoting(port));
        var settings = RaftSettings.Create(system).WithClusterId(ClusterId.Parse(Verb)).WithNodeId(NodeId.Parse(node))
            .WithMembers(members).WithDataDir(Path.Combine(folder, node));
        if (build.EndsWith("OnDisk", StringComparison.Ordinal)) settings = settings.With("table-store = disk");
        var type = Type.GetType($"{typeof(Payments).Namespace}.{build}", throwOnError: true)!;
        var machine = Props.Create(type,
            type.IsAssignableTo(typeof(Payments)) ? [Options.Create(new BranchOptions { Name = node })] : []);
        await Raft.Get(system).Start(machine, settings).WhenReady;
        Console.WriteLine("Ready.");
        await Console.In.ReadLineAsync();
        await system.Terminate();
        return 0;
    }
}
