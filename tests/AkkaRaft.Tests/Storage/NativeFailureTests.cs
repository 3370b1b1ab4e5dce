using AkkaRaft.Tests.Journals;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Tests.Storage;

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

        Should.Throw<RaftStorageException>(() => GroupFolder.IsUsed(loop)).Message.ShouldContain("not known");
        Should.Throw<IOException>(() => tables.ReadHead());
    }
}
