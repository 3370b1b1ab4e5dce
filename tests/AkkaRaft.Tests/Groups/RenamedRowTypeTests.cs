using System.Text.Json.Serialization;

namespace AkkaRaft.Tests.Groups;

/// <summary>A table and a cell whose type has another name in the next build, without <c>[Formerly]</c>.</summary>
public sealed class RenamedRowTypeTests
{
    [JsonDerivedType(typeof(Vip))]
    public record Client
    {
        public int Visits { get; init; } = 3;
    }

    public sealed record Vip : Client;

    public record Customer(int Visits, string Locale = "en");

    public sealed record Unrelated;

    public sealed class Writer<T> : TransactionalStateMachine where T : Client, new()
    {
        public Writer()
        {
            var (rows, cell) = (Table<int, Client>("rows"), Cell<Client?>("cell", null));
            Command((Increase _) => (rows[1] = cell.Value = new T()).Visits);
        }
    }

    public sealed class Reader<T> : TransactionalStateMachine where T : class
    {
        public Reader()
        {
            var (rows, cell) = (Table<int, T>("rows"), Cell<T?>("cell", null));
            Command((Increase _) => $"{rows[1] = rows[1]} {Equals(cell.Value, rows[1])}");
        }
    }

    [Fact]
    public async Task A_row_of_the_tables_own_type_is_read_under_any_name() =>
        (await Read<Client, Customer>()).ShouldBe("Customer { Visits = 3, Locale = en } True");

    [Fact]
    public async Task A_row_of_an_unknown_subclass_never_becomes_the_base_class() =>
        (await Should.ThrowAsync<CommandFailedException>(Read<Vip, Customer>()))
        .Message.ShouldContain("Vip");

    [Fact]
    public async Task A_row_with_members_that_the_type_lacks_is_refused() =>
        (await Should.ThrowAsync<CommandFailedException>(Read<Client, Unrelated>()))
        .Message.ShouldContain("not registered");

    static async Task<object?> Read<TStored, TDeclared>()
        where TStored : Client, new() where TDeclared : class
    {
        await using var cluster = new LocalCluster(1,
            more: $"akka.raft.client.request-timeout = 60s\n{DeployedGroup.AnySchema}");
        await cluster.Start<Writer<TStored>>(1).Propose(new Increase(1));
        await cluster.Groups[1].Client.Backup(cluster.FileNamed("backup"));   // takes a snapshot
        await cluster.Stop(1);
        return await cluster.Start<Reader<TDeclared>>(1).Propose<string>(new Increase(1));
    }
}
