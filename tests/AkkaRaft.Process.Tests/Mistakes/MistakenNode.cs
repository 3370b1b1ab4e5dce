namespace AkkaRaft.Process.Tests.Mistakes;

/// <summary>
/// This assembly as a program: a group for each machine, with default settings, until its input ends.
/// </summary>
internal static class MistakenNode
{
    public const string Verb = "mistakes";

    public static IEnumerable<Type> Machines =>
        typeof(Shop).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Shop)));

    public static GroupId GroupOf(Type machine) => GroupId.Parse(machine.Name.ToLowerInvariant());

    public static Config Remoting(int port) => ConfigurationFactory.ParseString($$"""
        akka { loglevel = WARNING, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
        """).WithFallback(Raft.RemotingConfig());

    public static async Task<int> Run(string node, string peers, string folder)
    {
        if (node == "3")
        {
            var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
            culture.NumberFormat.NumberDecimalSeparator = ",";
            CultureInfo.DefaultThreadCurrentCulture = culture;
        }

        RaftMember[] members = [.. peers.Split(',').Select(RaftMember.Parse)];
        var port = int.Parse(members.Single(member => member.Id.Value == node).Address.Split(':')[1]);
        var system = ActorSystem.Create(Verb, Remoting(port));
        var settings = RaftSettings.Create(system).WithClusterId(ClusterId.Parse(Verb)).WithNodeId(NodeId.Parse(node))
            .WithMembers(members).WithDataDir(Path.Combine(folder, node));
        var groups = Machines.Select(
            machine => Raft.Get(system).Start(Props.Create(machine), settings.WithGroupId(GroupOf(machine)))).ToList();
        await Task.WhenAll(groups.Select(group => group.WhenReady));
        Console.WriteLine("Ready.");
        await Console.In.ReadLineAsync();
        await system.Terminate();
        return 0;
    }
}
