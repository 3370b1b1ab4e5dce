namespace AkkaRaft.Hosting.Tests.Groups;

/// <summary>This project does not reference AkkaRaft.Sql.</summary>
public sealed class MissingSqlPackageTests
{
    [Fact]
    public void A_node_that_is_configured_for_a_database_names_the_package()
    {
        using var system = ActorSystem.Create("database", RepositoryRoot.Read("hocon", "postgresql.conf") + """

            akka.raft { cluster-id = database, node-id = 1, members = ["1=127.0.0.1:4711"] }
            """);

        Should.Throw<ConfigurationException>(() =>
                NodeStores.Open(system, RaftSettings.Create(system), TimeProvider.System))
            .Message.ShouldContain("dotnet add package AkkaRaft.Sql");
    }
}
