using System.CommandLine;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Tests;

public sealed class AnyGroupTests : IDisposable
{
    const string Tcp = "akka.remote.dot-netty.tcp";

    static readonly OperatorProgram App = new("akkaraft", 0) { ServesAnyGroup = true };

    readonly string _file = Path.GetTempFileName();

    [Fact]
    public void The_command_line_names_the_group()
    {
        var said = Client("--cluster", "orders", "--peers", "1=a:1,2=b:1", "--group", "stock", "--system", "shop");

        (said.Cluster.Value, said.Group?.Value, said.SystemName).ShouldBe(("orders", "stock", "shop"));
        said.Peers.ShouldBe([RaftMember.Parse("1=a:1"), RaftMember.Parse("2=b:1")]);
    }

    [Fact]
    public void The_ActorSystem_has_the_clusters_name_by_default() =>
        Client("--cluster", "orders", "--peers", "1=a:1").SystemName.ShouldBe("orders");

    [Fact]
    public void A_nodes_file_supplies_what_the_options_omit()
    {
        File.WriteAllText(_file, """
            akka.raft { cluster-id = orders, group = stock, node-id = 1, members = ["1=a:1", "2=b:1"] }
            """);

        var said = Client("--config", _file, "--cluster", "orders-2");

        (said.Cluster.Value, said.Group?.Value, said.SystemName).ShouldBe(("orders-2", "stock", "orders-2"));
        said.Peers.Count.ShouldBe(2);
    }

    [Fact]
    public void A_files_client_settings_take_precedence_over_its_node_settings()
    {
        File.WriteAllText(_file, """
            akka.raft { cluster-id = mine, members = ["1=a:1"] }
            akka.raft.client { cluster-id = orders, system-name = shop, contact-points = ["2=b:1"] }
            """);

        var said = Client("--config", _file);

        (said.Cluster.Value, said.SystemName).ShouldBe(("orders", "shop"));
        said.Peers.ShouldBe([RaftMember.Parse("2=b:1")]);
    }

    [Theory]
    [InlineData("Which cluster?", "status")]
    [InlineData("Which cluster?", "status", "--peers", "1=a:1")]
    [InlineData("Where are its nodes?", "status", "--cluster", "c")]
    [InlineData("Where are its nodes?", "members", "remove", "1", "--cluster", "c")]
    [InlineData("\"1\" is not a member", "status", "--cluster", "c", "--peers", "1,2")]
    [InlineData("Which cluster?", "recover", "1", "--data", "d")]
    [InlineData("Where is the node's data?", "recover", "1", "--cluster", "c")]
    public void A_missing_setting_is_reported_once(string question, params string[] args) =>
        Root().Parse(args).Errors.ShouldHaveSingleItem().Message.ShouldStartWith(question);

    [Theory]
    [InlineData("backup", "f", "--verify")]
    [InlineData("members", "remove", "1", "--cluster", "c", "--peers", "1=a:1")]
    [InlineData("recover", "1", "--cluster", "c", "--data", "d")]
    public void An_unneeded_setting_is_not_required(params string[] args) => Root().Parse(args).Errors.ShouldBeEmpty();

    /// <summary>The node's port is taken, and a command must not open one of its own to others.</summary>
    [Fact]
    public void A_client_with_the_file_of_a_node_has_an_address_of_its_own()
    {
        var ours = ProgramHocon.Client(Akka.Event.LogLevel.WarningLevel);
        File.WriteAllText(
            _file, $"{Tcp} {{ hostname = node1, port = 4051, public-port = 4051, maximum-frame-size = 256000b }}");

        var config = ApplicationFile.ForClient(ours, new FileInfo(_file));

        (config.GetInt($"{Tcp}.port"), config.GetInt($"{Tcp}.public-port")).ShouldBe((0, 0));
        config.GetString($"{Tcp}.hostname").ShouldBe("127.0.0.1");
        config.GetString($"{Tcp}.public-hostname").ShouldEndWith(".invalid");
        config.GetByteSize($"{Tcp}.maximum-frame-size").ShouldBe(256_000);
    }

    /// <summary>The file's settings are for that one.</summary>
    [Theory]
    [InlineData("enable-ssl = on", "Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote")]
    [InlineData("transport-class = \"Mine, Mine\"", "Mine, Mine")]
    public void A_client_has_the_transport_of_the_application(string hocon, string transport)
    {
        File.WriteAllText(_file, $"{Tcp} {{ {hocon} }}");

        ApplicationFile.ForClient(Raft.RemotingConfig(), new FileInfo(_file)).GetString($"{Tcp}.transport-class")
            .ShouldBe(transport);
    }

    [Fact]
    public void The_applications_types_are_ignored_and_its_journals_are_not()
    {
        File.WriteAllText(_file, """
            akka { extensions = ["Mine, Mine"], actor.serializers.mine = "Mine, Mine" }
            akka.persistence.journal.sql.table = t
            akka.raft.data-dir = d
            my-journal.class = "Journal, Elsewhere"
            """);

        var ours = ConfigurationFactory.ParseString("akka.actor.provider = local");

        var config = ApplicationFile.Offline(ours, new FileInfo(_file));

        config.HasPath("akka.extensions").ShouldBeFalse();
        config.HasPath("akka.actor.serializers").ShouldBeFalse();
        config.GetString("akka.persistence.journal.sql.table").ShouldBe("t");
        config.GetString("akka.raft.data-dir").ShouldBe("d");
        config.GetString("my-journal.class").ShouldBe("Journal, Elsewhere");
    }

    /// <inheritdoc />
    public void Dispose() => File.Delete(_file);

    static Command Root()
    {
        var root = new Command("akkaraft");
        foreach (var command in OperatorCommands.Create(App)) root.Add(command);
        return root;
    }

    static ClientOptions Client(params string[] args)
    {
        var options = new ClientOptionSet(App);
        var command = new Command("status");
        options.AddTo(command);
        var parsed = command.Parse(args);
        parsed.Errors.ShouldBeEmpty();
        return options.Read(parsed);
    }
}
