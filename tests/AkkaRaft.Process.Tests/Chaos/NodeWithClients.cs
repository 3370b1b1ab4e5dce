using System.CommandLine;
using AkkaRaft.Samples.Common;
using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Samples.Hashmap.Driving;
using AkkaRaft.Tool;

namespace AkkaRaft.Process.Tests.Chaos;

/// <summary>
/// This assembly as a program: <c>hashmap server</c> and <c>hashmap drive</c> in one process, so the operations go
/// through the node's own client, whose messages to that node are not serialized.
/// </summary>
internal static class NodeWithClients
{
    static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(4);

    public static string Program => typeof(NodeWithClients).Assembly.Location;

    static async Task<int> Main(string[] args)
    {
        if (args is [Mistakes.MistakenNode.Verb, var node, var peers, var folder])
            return await Mistakes.MistakenNode.Run(node, peers, folder);
        if (args is [Transactional.PaymentsNode.Verb, .. var payments])
            return await Transactional.PaymentsNode.Run(payments[0], payments[1], payments[2], payments[3]);
        if (args is [Memory.Blobs.Verb, .. var blobs]) return await Memory.Blobs.Run(blobs);
        if (args is [Wallets.WalletNode.Verb, .. var wallets]) return await Wallets.WalletNode.Run(wallets);
        if (args is [Alerts.MonitoredNode.Verb, .. var monitored]) return await Alerts.MonitoredNode.Run(monitored);
        if (args is [.. var rest, Persisting.JournalNode.Flag])
            return CommandLineProgram.Exit(await Persisting.JournalNode.Run(rest));
        var server = ServerCommand.Create(HashmapApp.App, options => ServerHost.Run(HashmapApp.App, options, Drive));
        return CommandLineProgram.Exit(await CommandLineProgram.Run(new RootCommand { server }, args));
    }

    static void Drive(ActorSystem system, RaftGroup group)
    {
        var client = new SampleClient(HashmapApp.App, new ClientSession(system, group.Client));
        var answers = new AnswerWriter(StandardOutput.Open());
        var drive = new Drive(Bursts.Clients, _ => client, s_timeout, answers, TimeProvider.System, null);
        _ = Task.Run(() => drive.Run(LineReader.Read(Console.OpenStandardInput())));
    }
}
