using AkkaRaft.Tool;

namespace AkkaRaft.Tests.Groups.Queried;

public enum FirstColor
{
    Grey,
}

public sealed record FirstLabel(string Txt);

public sealed record FirstParcel(int Amount, decimal Fee, FirstColor Color, FirstLabel Label);

public enum Color
{
    [Formerly("Grey")]
    Gray,
}

public sealed record Label([Formerly("Txt")] string Text, int Size = 1);

[Formerly("AkkaRaft.Tests.Groups.Queried.FirstParcel"), Removed("Fee")]
public sealed record Parcel([Formerly("Amount")] int Pieces, Color Color, Label Label, int Priority = 3);

public sealed record MeasuredLabel(string Txt)
{
    public int Length { get; } = Txt.Length;
}

public sealed record WeighedParcel(int Amount, decimal Fee, FirstColor Color, MeasuredLabel Label)
{
    public bool IsHeavy { get; } = Amount > 1;
}

/// <summary>The columns of <c>akkaraft sql</c> when types have changed, or when no schema is recorded.</summary>
public sealed class SqlSchemaTests
{
    [Fact]
    public async Task A_renamed_member_is_one_column_and_a_new_one_has_its_default()
    {
        var (lines, errors) = await AfterUpgrade<FirstBuild, NextBuild>("select * from parcels");

        lines.ShouldBe(
        [
            """{"key1":"Gray","key2":1,"Color":"Gray","Label":{"Text":"a","Size":1},"Pieces":2,"Priority":3}""",
            """{"key1":"Gray","key2":2,"Color":"Gray","Label":{"Text":"b","Size":1},"Pieces":5,"Priority":1}""",
        ]);
        errors.ShouldNotContain(line => line.StartsWith("warning"));
    }

    [Fact]
    public async Task A_computed_default_is_null_with_a_warning()
    {
        var (lines, errors) = await AfterUpgrade<FirstBuild, ComputingBuild>("select IsHeavy, Label from parcels");

        lines.ShouldBe(["""{"IsHeavy":null,"Label":{"Txt":"a","Length":null}}"""]);
        errors.ShouldContain(line => line.StartsWith("warning: parcels.IsHeavy is missing in 1 of 1 rows"));
        errors.ShouldContain(line => line.StartsWith("warning: Some values in parcels.Label lack the member Length"));
    }

    [Fact]
    public async Task Without_a_schema_the_rows_name_the_columns()
    {
        var (lines, errors) = await AfterUpgrade<FirstDeterministic, NextDeterministic>(
            "select Pieces, Fee, Priority from parcels");

        lines.ShouldBe(["""{"Pieces":2,"Fee":1.50,"Priority":null}""", """{"Pieces":5,"Fee":null,"Priority":1}"""]);
        errors.ShouldContain(line => line.StartsWith("warning: parcels.Priority is missing in 1 of 2 rows"));
    }

    [Fact]
    public async Task A_state_in_fields_is_refused()
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        var client = await cluster.StartAll<Tally>();
        await client.Propose<long>(new Increase(1));
        await client.Backup(cluster.FileNamed("backup"));

        (await Should.ThrowAsync<RaftStorageException>(() => SqlShopBackup.Ask(cluster.FileNamed("backup"), null)))
            .Message.ShouldContain("keeps its state in fields");
    }

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task Every_table_of_a_backup_of_release_0_5_can_be_read(string store)
    {
        var path = RepositoryRoot.PathOf("tests", "released", "museum", $"{store}.backup");
        using var data = RaftStoredData.Open(path);
        var tables = (await data.Rows().ToListAsync()).Where(row => row.Table![0] != '~').CountBy(row => row.Table!);

        tables.ShouldNotBeEmpty();
        foreach (var (name, rows) in tables)
            (await SqlShopBackup.Ask(path, $"select * from [{name}]", SqlFormat.Json)).Lines.Length.ShouldBe(rows);
    }

    static async Task<(string[] Lines, List<string> Errors)> AfterUpgrade<TFirst, TNext>(string query)
        where TFirst : RaftStateMachine, new() where TNext : RaftStateMachine, new()
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        var client = await cluster.StartAll<TFirst>();
        await client.Propose(new Fill());
        await client.Backup(cluster.FileNamed("first"));
        await cluster.Stop(1);
        client = await cluster.StartAll<TNext>();
        await client.Propose(new Increase(2));
        await client.Backup(cluster.FileNamed("next"));
        return await SqlShopBackup.Ask(cluster.FileNamed("next"), query, SqlFormat.Json);
    }

    public sealed class FirstBuild : TransactionalStateMachine
    {
        public FirstBuild()
        {
            var parcels = Table<(FirstColor, long), FirstParcel>("parcels");
            Command((Fill _) => { parcels[(FirstColor.Grey, 1)] = new(2, 1.50m, FirstColor.Grey, new("a")); });
        }
    }

    public sealed class NextBuild : TransactionalStateMachine
    {
        public NextBuild()
        {
            var parcels = Table<(Color, long), Parcel>("parcels");
            Command((Increase id) => { parcels[(Color.Gray, id.By)] = new(5, Color.Gray, new("b"), 1); });
        }
    }

    public sealed class ComputingBuild : TransactionalStateMachine
    {
        public ComputingBuild()
        {
            Table<(FirstColor, long), WeighedParcel>("parcels");
            Command((Increase _) => { });
        }
    }

    public sealed class FirstDeterministic : TableStateMachine
    {
        public FirstDeterministic()
        {
            var parcels = Table<long, FirstParcel>("parcels");
            Command((Fill _) => { parcels[1] = new(2, 1.50m, FirstColor.Grey, new("a")); });
            Command((Increase _) => { });
        }
    }

    public sealed class NextDeterministic : TableStateMachine
    {
        public NextDeterministic()
        {
            var parcels = Table<long, Parcel>("parcels");
            Command((Fill _) => { });
            Command((Increase id) => { parcels[id.By] = new(5, Color.Gray, new("b"), 1); });
        }
    }
}
