using AkkaRaft.Tests.Groups.Queried;
using AkkaRaft.Tool;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.Groups.Operating;

/// <summary>What the leader makes of an operator's lines and typed requests.</summary>
public sealed class RowLinesTests(SqlShopBackup shop) : IClassFixture<SqlShopBackup>
{
    [Theory, InlineData(false), InlineData(true), Slow]
    public async Task Every_table_comes_back_from_the_lines_of_state_and_of_sql(bool isOfSql)
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        var group = (await cluster.StartAll<SqlShop>()).Inspector;
        using var data = RaftStoredData.Open(shop.File);
        var rows = await data.Rows().Where(row => row.Table is [not '~', ..]).ToListAsync();
        var sqlNames = new Dictionary<string, string> { ["names"] = "names_2", ["sqlite_visits"] = "_sqlite_visits" };

        foreach (var table in rows.GroupBy(row => row.Table!))
        {
            var query = $"select * from {SqlNames.Quoted(sqlNames.GetValueOrDefault(table.Key, table.Key))}";
            var lines = isOfSql ? (await SqlShopBackup.Ask(shop.File, query, SqlFormat.Json)).Lines
                : [.. table.Select(StoredText.JsonOf)];
            // Refused are a flag without a name, a null row from sql, and a list that state prints as an object.
            var rowsOf = table.Zip(lines, (row, line) => (Row: row, Line: line))
                .Where(one => (table.Key, one.Row.Key) is not ("shipments", "[4,17]")
                && (table.Key != "notes" || (one.Row.Value == "null") != isOfSql)).ToList();
            string[] original = [.. rowsOf.Select(one => StoredText.JsonOf(one.Row))];

            (await Import(group, table.Key, [.. rowsOf.Select(one => one.Line)])).Added.ShouldBe(rowsOf.Count);

            if (!isOfSql) (await group.Rows(table.Key).Select(StoredText.JsonOf).ToListAsync()).ShouldBe(original);
            // sql prints no offsets, and may change trailing zeros. The values are the same.
            else if (table.Key != "notes") (await Import(group, table.Key, original)).Unchanged.ShouldBe(rowsOf.Count);
            else (await group.Rows("notes").FirstAsync()).Value.ShouldBe(table.First().Value);
        }
    }

    [Fact]
    public async Task A_wrong_line_is_refused_by_the_check_with_its_number_and_its_cause()
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        var group = (await cluster.StartAll<Members>()).Inspector;
        await Import(group, "members", """{"Id":1,"Mail":"a","Tags":{"x":1}}""");

        (string Line, Proto.LinesUse Use, string Cause)[] cases =
        [
            ("""{"Id":2,"Mail":"a","Tags":{}}""", Proto.LinesUse.Add, "The row 1 already has \"a\" as its \"mail\""),
            ("""{"Id":1,"Mail":"b","Tags":{}}""", Proto.LinesUse.Add, "The row 1 exists, and has another value"),
            ("""{"key":3,"Id":2,"Mail":"b","Tags":{}}""", Proto.LinesUse.Add, "The value has the key 2"),
            ("""{"Id":2,"Mail":"b"}""", Proto.LinesUse.Add, "it lacks these members"),
            ("""{"table":"other","key":2,"value":{}}""", Proto.LinesUse.Add, "It is a row of \"other\""),
            ("""[{"Id":2}]""", Proto.LinesUse.Add, "It is not one JSON object"),
            ("""{"Id":2} {"Id":3}""", Proto.LinesUse.Add, "It is not one JSON object"),
            ("""{"Id":1,"Mail":"b"}""", Proto.LinesUse.Patch, "It has no key. Add \"key\""),
            ("""{"key":2,"Mail":"b"}""", Proto.LinesUse.Patch, "There is no row with the key 2"),
            ("""{"key":1,"Id":2}""", Proto.LinesUse.Patch, "The value has the key 2"),
            ("""{"key":1,"Mial":"b"}""", Proto.LinesUse.Patch, "has no member \"Mial\""),
        ];
        foreach (var (line, use, cause) in cases)
        {
            var checking = group.Check(Lines("members", use, "", line));
            var refused = await Should.ThrowAsync<RequestRefusedException>(checking);
            refused.Message.ShouldStartWith("Line 2: ");
            refused.Message.ShouldContain(cause);
        }
    }

    [Theory]
    [InlineData("counts", """{"key":1,"x":1}""", "give only \"value\"")]
    [InlineData("openings", """{"key":"Monday, Tuesday","value":"2027-01-04T08:00:00Z"}""", "not one member")]
    [InlineData("openings", """{"key":"Monday","value":"2027-01-04T08:00:00"}""", "DateTimeOffset")]
    public async Task A_line_that_could_mean_something_else_is_refused(string table, string line, string cause)
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        var group = (await cluster.StartAll<Members>()).Inspector;

        var refused = await Should.ThrowAsync<RequestRefusedException>(Import(group, table, line));

        refused.Message.ShouldContain(cause);
    }

    [Fact]
    public async Task Neither_an_import_that_keeps_rows_nor_an_outdated_patch_overwrites_a_row()
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        var group = (await cluster.StartAll<Members>()).Inspector;
        await Import(group, "members", WithMail("first"));
        var patch = Lines("members", Proto.LinesUse.Patch, """{"key":1,"Mail":"patched"}""");
        patch.Fingerprints.Add((await group.Check(patch)).Previews.Single().Fingerprint);
        await group.Run(new() { Lines = Lines("members", Proto.LinesUse.Replace, WithMail("second")) });

        await group.Run(new() { Lines = Lines("members", Proto.LinesUse.Keep, WithMail("imported")) });
        (await Should.ThrowAsync<RaftException>(group.Run(new() { Lines = patch })))
            .Message.ShouldContain("has changed since it was shown");

        (await group.Rows("members").SingleAsync()).Value.ShouldContain("second");

        static string WithMail(string mail) => $$$"""{"Id":1,"Mail":"{{{mail}}}","Tags":{}}""";
    }

    [Fact]
    public async Task A_typed_request_runs_its_handler_also_in_a_deterministic_group()
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        var client = await cluster.StartAll<Tally>();

        await Propose("increase", """{"by": 5}""");

        (await client.Query<long>(new HowMany())).ShouldBe(5);
        var answer = await client.Inspector.Query(new() { Type = typeof(HowMany).FullName, Json = "{}" });
        AkkaRaft.Serialization.PayloadText.Of(answer.Value, raw: false).ShouldBe("5");
        (await Should.ThrowAsync<CommandRejectedException>(Propose("HowMany", "{}")))
            .Message.ShouldContain("Give one of: Increase");
        (await Should.ThrowAsync<CommandRejectedException>(Propose("Increase", "{}"))).Message.ShouldContain("By");

        Task Propose(string type, string json) =>
            client.Inspector.Run(new() { Command = new() { Type = type, Json = json } });
    }

    static Proto.RowLines Lines(string table, Proto.LinesUse use, params string[] lines) =>
        new() { Table = table, Use = use, FirstLine = 1, Text = ByteString.CopyFromUtf8(string.Join('\n', lines)) };

    static async Task<Proto.ImportCounts> Import(RaftInspector group, string table, params string[] lines)
    {
        var batch = Lines(table, Proto.LinesUse.Add, lines);
        await group.Check(batch);
        return Proto.ImportCounts.Parser.ParseFrom((await group.Run(new() { Lines = batch })).Value!.Bytes.Span);
    }

    public sealed record Member(int Id, string Mail, Dictionary<string, int> Tags);

    public sealed class Members : TransactionalStateMachine
    {
        public Members()
        {
            var members = Table("members", (Member member) => member.Id);
            members.UniqueIndex("mail", member => member.Mail);
            Table<int, Dictionary<string, int>>("counts");
            Table<DayOfWeek, DateTimeOffset>("openings");
            Command((Member member) => members.Add(member));
        }
    }
}
