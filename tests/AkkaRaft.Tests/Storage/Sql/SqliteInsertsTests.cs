using AkkaRaft.Tests.Journals;
using LinqToDB;
using LinqToDB.Data;
using LinqToDB.Mapping;
using LinqToDB.Metrics;

namespace AkkaRaft.Tests.Storage.Sql;

public sealed class SqliteInsertsTests : IDisposable
{
    static readonly AsyncLocal<List<ActivityID>?> s_seen = new();

    readonly TempFolder _data = new();

    static SqliteInsertsTests() => ActivityService.AddFactory(activity =>
    {
        s_seen.Value?.Add(activity);
        return null;
    });

    public void Dispose() => _data.Dispose();

    [Fact]
    public void Each_row_has_its_own_values_and_nulls_in_a_text_that_is_built_once()
    {
        SqliteInserts.ProviderName.ShouldStartWith("SQLite.AkkaRaft");
        var options = new DataOptions().UseConnectionString(SqliteInserts.ProviderName,
            $"Data Source={Path.Combine(_data.Path, "rows.db")};Pooling=false");
        Row[] rows =
            [new(1, null, null, [1]), new(2, "two", 2, [2, 2]), new(3, null, 3, []), new(4, "four", null, [4])];
        using var connection = new DataConnection(options);
        connection.CreateTable<Row>();

        var seen = s_seen.Value = [];
        foreach (var row in rows) connection.Insert(row);
        s_seen.Value = null;

        seen.Count(activity => activity == ActivityID.BuildSql).ShouldBe(1);
        foreach (var row in rows)
            connection.GetTable<Row>().Single(stored => stored.Id == row.Id).ShouldBeEquivalentTo(row);
        connection.GetTable<Row>().Count(stored => stored.Text == null).ShouldBe(2);
    }

    [Table]
    sealed record Row([property: Column, PrimaryKey] long Id, [property: Column] string? Text,
        [property: Column] int? Number, [property: Column] byte[] Bytes);
}
