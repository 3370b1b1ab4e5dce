using System.Reflection;
using System.Runtime.Loader;
using AkkaRaft.Tables;
using AkkaRaft.Tests.Groups;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Tests.Journals;

/// <summary>Failures of SQLite and of system calls that are easily taken for an answer.</summary>
public sealed class NativeFailureTests
{
    [Theory, InlineData(500, 1), InlineData(1, 500)]
    public void A_key_or_value_that_SQLite_does_not_bind_is_an_error(int keyBytes, int valueBytes)
    {
        using var connection = new SqliteConnection("Data Source=:memory:");
        connection.Open();
        SQLitePCL.raw.sqlite3_prepare_v2(connection.Handle, "SELECT ?1, ?2, ?3, ?4, ?5", out var prepared).ShouldBe(0);
        using var statement = prepared;
        SQLitePCL.raw.sqlite3_limit(connection.Handle, SQLitePCL.raw.SQLITE_LIMIT_LENGTH, 100);
        var row = Row.Of(new byte[keyBytes], 1, new byte[valueBytes]);

        Should.Throw<IOException>(() => SqliteRows.Bind(statement, 1, row, 1)).Message.ShouldContain("too big");
    }

    /// <summary>A loop of links makes stat fail, as a failing disk does.</summary>
    [FactWith(Needs.Shell)]
    public void A_file_that_cannot_be_examined_is_not_missing()
    {
        using var folder = new TempFolder();
        var loop = Path.Combine(folder.Path, "loop");
        File.CreateSymbolicLink(loop, loop);
        using var tables = new SqliteRowFile(Path.Combine(loop, "tables-1"), RowFileMode.Open);

        Should.Throw<RaftStorageException>(() => NodeStorage.Exists(loop)).Message.ShouldContain("not known");
        Should.Throw<IOException>(() => tables.ReadHead());
    }

    [Fact]
    public async Task Without_SQLite_only_a_node_with_tables_on_disk_refuses_to_start()
    {
        var start = new WithoutSqlite().LoadFromAssemblyName(typeof(NativeFailureTests).Assembly.GetName())
            .GetType(typeof(NativeFailureTests).FullName!)!
            .GetMethod(nameof(Start), BindingFlags.NonPublic | BindingFlags.Static)!
            .CreateDelegate<Func<string, Task<string>>>();

        (await start("memory")).ShouldBe("ready");
        (await start("disk")).ShouldContain("GLIBC_2.34 not found");
    }

    static async Task<string> Start(string store)
    {
        await using var cluster = new LocalCluster(1, more: $"akka.raft.table-store = {store}");
        try
        {
            await cluster.Start<Warehouse>(1).WhenReady.WaitAsync(TimeSpan.FromMinutes(1));
            return "ready";
        }
        catch (RaftStorageException refused)
        {
            return refused.Message;
        }
    }

    /// <summary>A second copy of the program, for which the native library does not load.</summary>
    sealed class WithoutSqlite : AssemblyLoadContext
    {
        // Both copies take their ports from one counter. From a path, they would also share precompiled code, which is
        // bound to the types of the first copy.
        protected override Assembly? Load(AssemblyName name) => name.Name == "AkkaRaft.TestSupport" ? null
            : Path.Combine(AppContext.BaseDirectory, $"{name.Name}.dll") is var path && File.Exists(path)
                ? LoadFromStream(new MemoryStream(File.ReadAllBytes(path)))
                : null;

        protected override nint LoadUnmanagedDll(string name) =>
            name.Contains("sqlite") ? throw new DllNotFoundException("version GLIBC_2.34 not found") : 0;
    }
}
