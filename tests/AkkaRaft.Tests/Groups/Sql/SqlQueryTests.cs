using AkkaRaft.Tool;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Groups.Queried;

/// <summary>What <c>akkaraft sql</c> answers (docs/sql.md). An expected result has a bar between its rows.</summary>
public sealed class SqlQueryTests(SqlShopBackup shop) : IClassFixture<SqlShopBackup>
{
    [Theory]
    [InlineData("select Total from orders order by Total", "0.10|0.20|9.90|100.00")]
    [InlineData("select Id from orders where Total > 9.9 or Total = '0.1'", "1|3")]
    [InlineData("select sum(Total), sum(Total) = 0.3 from orders where Status = 'Paid'", "0.30,1")]
    [InlineData("select BuyerId from orders group by 1 having sum(Total) > 1 order by sum(Total)", "9|8")]
    [InlineData("select BuyerId from orders group by 1 having max(Total) < 50 order by max(Total) desc", "9|7")]
    [InlineData("select Total / 8 from orders where coalesce(Total, 0) > 50", "12.50")]
    [InlineData("select Total * 3 from orders where Id = 1", "0.30")]
    [InlineData("select sum(Total) over (order by Id rows 1 preceding) from orders", "0.10|0.30|100.20|109.90")]
    [InlineData("select sum(l.value ->> 'Price') from orders, json_each(Lines) l where BuyerId = 7", "0.3")]
    [InlineData("select sum(Total) is null, count(*) from orders where Id > 9", "1,0")]
    [InlineData("select sum(Id) / 4 from orders", "2")]
    public Task Decimals_are_numbers_with_an_exact_sum(string query, string rows) => Expect(query, rows);

    [Theory]
    [InlineData("select Owner from wallets order by Amount", "f|z|d|a|b|c|e|z")]
    [InlineData("select Amount from wallets where Amount > 9", "79228162514264337593543950335")]
    [InlineData("select Owner from wallets where Amount = 1.000000000000000002", "b")]
    [InlineData("select Owner from wallets w where w.Amount in (9, 1.000000000000000001)", "a|e")]
    [InlineData("select Owner from wallets where Amount between 1.000000000000000002 and 1.000000000000000003", "c|b")]
    [InlineData("select count(*) from wallets where 2 * Amount > 17.000000000000000001", "2")]
    [InlineData("select 'or Amount = 1.000000000000000002' from wallets where Amount = 9",
        "or Amount = 1.000000000000000002")]
    [InlineData("select sum(Amount) from wallets", "79228162514264337593543950338.010000000000000006")]
    [InlineData("select Owner, sum(Amount) from wallets where Owner < 'e' group by 1 order by 2 desc",
        "c,1.000000000000000003|b,1.000000000000000002|a,1.000000000000000001|d,1")]
    [InlineData("select Owner from wallets group by 1 having sum(Amount) <= 1", "d|f")]
    [InlineData("select sum(s) from (select sum(Amount) s from wallets where Owner < 'e' group by Owner)",
        "4.000000000000000006")]
    [InlineData("select sum(value) from late", "299.3333333333333333333333333333")]
    [InlineData("select sum(value) from [stock \"a\".b]", "9223372036854775808")]
    [InlineData("select value from hashes order by value",
        "7|9223372036854775807|9223372036854775808|9223372036854775809|18446744073709551615")]
    [InlineData("select key from hashes where value in (9223372036854775807, 9223372036854775809)", "0|2")]
    public Task Long_numbers_keep_all_digits(string query, string rows) => Expect(query, rows);

    [Theory]
    [InlineData("select Amount / 4 = 2.25 from wallets where Owner = 'e'", "1")]
    [InlineData("select Owner from (select Owner, max(Amount) m from wallets group by 1) where m > 50", "z")]
    [InlineData("select Owner from wallets where coalesce(Amount, 0) = 1.000000000000000002", "b")]
    [InlineData("select max(Amount), -max(Amount) from wallets where Owner < 'e'",
        "1.000000000000000003,-1.000000000000000003")]
    [InlineData("select distinct (Last ->> 'Fee') / 4, (Last ->> 'Weight') / 4, (Last ->> 'Took') / 4 from shipments",
        "2.5,2.5,2.5")]
    [InlineData("select min(Took) / 86400 from trips", "9.5")]
    public Task A_decimal_is_neither_text_nor_an_integer_in_any_expression(string query, string rows) =>
        Expect(query, rows);

    [Theory]
    [InlineData("At", "{0} >= '2030-01-31T16:00:00Z'", "4|5")]
    [InlineData("At", "'2030-01-31T14:00+01:00' = {0}", "1")]
    [InlineData("At", "{0} <= datetime('2030-01-31 13:00')", "0|1")]
    [InlineData("At", "{0} not between '2030-01-31T13:00Z' and '2030-01-31T16:00Z'", "0|5")]
    [InlineData("At", "({0}, key1) > ('2030-01-31T16:00Z', 3)", "4|5")]
    [InlineData("At", "case {0} when '2030-01-31T13:00Z' then 1 end", "1")]
    [InlineData("Van", "{0} = '0B9F6C1E-52A7-4D0C-9C55-3F1F5D0A7E11' and 'a' = 'A' collate nocase", "0")]
    [InlineData("Van", "{0} in ('0B9F6C1E-52A7-4D0C-9C55-3F1F5D0A7E11', 'a')", "0")]
    [InlineData("Van", "{0} in (select upper(Token) from notes)", "0")]
    public async Task A_condition_finds_the_same_rows_in_a_column_and_in_a_nested_value(string member,
        string condition, string rows)
    {
        foreach (var place in new[] { member, $"Last ->> '{member}'", $"json_extract(Last, '$.{member}')" })
            await Expect($"select key1 from shipments where {condition.Replace("{0}", place)} order by 1", rows);
    }

    [Theory]
    [InlineData("select key1 from shipments where has_flag(Extras, 'Gift')", "0|2|4")]
    [InlineData("select key1 from shipments where has_flag(Last ->> 'Extras', 'Express')", "2|3")]
    [InlineData("select key1 from shipments where has_flag(key2, 'Premium')", "3")]
    [InlineData("select Extras from shipments where key1 > 2", "\"Insured,Express\"|\"Gift,16\"|None")]
    [InlineData("select count(*) from shipments where key2 = Extras and Extras = Last ->> 'Extras'", "6")]
    [InlineData("select distinct has_flag(Admin, 'Write'), has_flag(Admin, 'Read,Write,Delete') from grants", "1,0")]
    public Task Flags_are_shown_one_by_one_and_tested_exactly(string query, string rows) => Expect(query, rows);

    [Theory]
    [InlineData("select has_flag(Admin, 'All') from grants", "Name the single flags")]
    [InlineData("select key1 from shipments where has_flag(Extras, 'Gfit')", "has the flag 'Gfit'")]
    public async Task A_flag_that_is_ambiguous_or_misspelled_fails_the_query(string query, string reason) =>
        (await Should.ThrowAsync<RaftStorageException>(() => SqlShopBackup.Ask(shop.File, query)))
        .Message.ShouldContain(reason);

    [Theory]
    [InlineData("key between '2030-01-05T09:00' and '2030-01-05T11:00'", "2030-01-05T10:00:00Z/42")]
    [InlineData("'2030-01-05T11:00' < g.\"key\"", "2030-01-05T12:00:00+02:00")]
    [InlineData("(key, 1) > ('2030-01-05T11:00', 0)", "2030-01-05T12:00:00+02:00")]
    [InlineData("key in ('2030-01-05 10:00', '0b9f6c1e-52a7-4d0c-9c55-3f1f5d0a7e11')", "")]
    [InlineData("Tags ->> 0 between '2030-01-05T09:00' and '2030-01-05T11:00' and key like '%/%'",
        "2030-01-05T10:00:00Z/42")]
    [InlineData("Tags ->> 0 between '0B' and '0C'", "0B9F6C1E-52A7-4D0C-9C55-3F1F5D0A7E11")]
    public Task Text_that_resembles_a_time_or_a_Guid_compares_as_text(string condition, string rows) =>
        Expect($"select key from grants g where {condition}", rows);

    [Theory]
    [InlineData("select ShipTo ->> 'Zip' from orders where BuyerId = 7", "0150|00118")]
    [InlineData("select * from [stock \"a\".b]", "Open,2030-02-01,8,y,1|Paid,2030-01-31,7,x,9223372036854775807")]
    [InlineData("select Id from orders join [stock \"a\".b] on key1 = Status and key3 = BuyerId order by 1", "1|2|3")]
    [InlineData("select n.key, Last4 from notes n join payments p on p.key = Token where n.key = 1", "1,0042")]
    [InlineData("select count(*) from orders join notes using (key)", "4")]
    [InlineData("select _type, Amount, Last4 from payments", "Cash,2.5,|Card,5.0,0042")]
    [InlineData("select key from notes where At is not null order by At", "3|2|1")]
    [InlineData("select key from notes where At >= '2030-01-31 12:00' and At < '2030-02-01'", "1|2")]
    [InlineData("select * from Names, names_2, _sqlite_visits", "007,Bond,a,AQID,5")]
    [InlineData("select count(City), count(key2) from empty; -- nothing", "0,0")]
    public Task Keys_and_members_of_any_type_are_columns(string query, string rows) => Expect(query, rows);

    [Theory]
    [InlineData("select key from notes where At is not null group by key order by max(At)", "3|2|1")]
    [InlineData("select key from notes where coalesce(At, '') >= '2030-01-31 12:00'", "1|2")]
    [InlineData("select key from notes where At = '2030-01-31T13:00+01:00'", "2")]
    [InlineData("select s.value from trips, json_each(Stops) s where s.value < '2030-01-31 11:30'",
        "2030-01-31 11:00:00+00:00")]
    [InlineData("select max(Took) / 86400, sum(Took = key2), sum(key1 = Stops ->> 0) from trips", "12,2,2")]
    [InlineData("select distinct Planned, date(key1) from trips", "2030-01-31 12:00:00,2030-01-31")]
    [InlineData("select count(*) from notes where Token = upper(Token)", "3")]
    public Task Times_and_durations_compare_by_value_in_any_expression(string query, string rows) =>
        Expect(query, rows);

    [Fact]
    public async Task Without_a_query_it_lists_the_columns()
    {
        var (lines, errors) = await SqlShopBackup.Ask(shop.File, null);

        lines[0].ShouldBe("table,rows,column,type");
        lines.ShouldContain("orders,4,Total,Decimal");
        lines.Where(line => line.StartsWith("empty,", StringComparison.Ordinal))
            .ShouldBe(["empty,0,key1,String", "empty,0,key2,Int32", "empty,0,City,String", "empty,0,Zip,String"]);
        errors.ShouldBe([$"14 tables at index {RaftBackup.Verify(shop.File).LastEntry.Index}"]);
    }

    [Fact]
    public async Task Json_has_the_types_of_the_values()
    {
        var (lines, _) = await SqlShopBackup.Ask(shop.File, "select *, key from notes where key = 2", SqlFormat.Json);

        lines.ShouldHaveSingleItem().ShouldBe($$"""
            {"key":2,"At":"2030-01-31 12:00:00+00:00","Counts":{"Paid":2},"IsRead":false,"Link":"urn:a",
            "Lists":[["a"],[]],"Text":"a,\"b\"\n\u0000ü","Token":"{{SqlShop.Token}}",
            "Weight":0.30000000000000004,"key_2":2}
            """.ReplaceLineEndings(""));
    }

    [Theory]
    [InlineData("select Text, Text is null from notes where key <> 2", "'=1+1,0|\"\",0|,1")]
    [InlineData("select '+1', '-2+3', '@a', ' =a', char(9) || 'a', 'a;=1'", "'+1,'-2+3,'@a,' =a,\"'\ta\",\"a;'=1\"")]
    [InlineData("select 'a; \"+1', 'a' || char(9) || '@b', 'a;b-c'", "\"a;' \"\"+1\",\"a\t'@b\",\"a;b-c\"")]
    [InlineData("select 'a' || char(10) || '=1', char(27, 8238)", "\"a|'=1\",\\u001B\\u202E")]
    [InlineData("select -1, -2.5, '-3', 'a\"b'", "-1,-2.5,-3,\"a\"\"b\"")]
    public Task A_cell_of_the_csv_is_never_a_formula(string query, string rows) => Expect(query, rows);

    [Theory]
    [InlineData("delete from orders", "Only a query that reads")]
    [InlineData("update orders set Total = 0 returning *", "Only a query that reads")]
    [InlineData("create temp table t as select * from orders", "Only a query that reads")]
    [InlineData("attach 'COPY' as other", "Only a query that reads")]
    [InlineData("vacuum into 'COPY'", "Only a query that reads")]
    [InlineData("pragma journal_mode = wal", "Only a query that reads")]
    [InlineData("select 1; vacuum into 'COPY'", "more than one statement")]
    [InlineData("select Totl from orders", "no such column: Totl")]
    [InlineData("select * from \"~schema\"", "no such table")]
    [InlineData("select * form orders", "syntax error")]
    [InlineData("select * from orders where Id = :id", "has a parameter")]
    [InlineData("-- nothing", "is empty")]
    public async Task Anything_but_one_valid_query_is_refused(string query, string reason)
    {
        var copy = $"{shop.File}.copy";

        (await Should.ThrowAsync<InvalidQueryException>(
            () => SqlShopBackup.Ask(shop.File, query.Replace("COPY", copy)))).Message.ShouldContain(reason);

        File.Exists(copy).ShouldBeFalse();
    }

    // SQLite numbers the rows as they are loaded.
    [Theory]
    [InlineData("select rowid, Id, Total from orders where key = 3", "1,3,100.00")]
    [InlineData("SELECT rowid, Id FROM orders WHERE \"buyerid\" == 9 AND Total > 1;", "1,4")]
    [InlineData("select rowid, key from wallets where Owner = 'z' order by key desc", "2,5|1,4")]
    public Task A_lookup_loads_only_the_matching_rows(string query, string rows) => Expect(query, rows);

    [Theory]
    [InlineData("select Id from orders where Id = 1 or Id = 2", "1|2")]
    [InlineData("select Id from orders where Id = 1 and 0 or Id = 2", "2")]
    [InlineData("select Id from orders where Id = 1 + 1", "2")]
    [InlineData("select Id from orders where Id = 1 = 0", "2|3|4")]
    [InlineData("select Id from orders where Id = 1.0", "1")]
    [InlineData("select Id from orders where Id = '2'", "2")]
    [InlineData("select Id from orders where Total = 100", "3")]
    [InlineData("select (select count(*) from orders) from orders where Id = 1", "4")]
    [InlineData("select count(*) from orders a, orders b where a.Id = 1", "4")]
    [InlineData("select Id from orders where Id = 1 union all values (7)", "1|7")]
    [InlineData("select key from wallets where Owner = 'E' collate nocase", "6")]
    [InlineData("select key from notes where Token = '0B9F6C1E-52A7-4D0C-9C55-3F1F5D0A7E11'", "1|2|3")]
    [InlineData("select key from notes where Text = ''", "3")]
    public Task Any_other_query_sees_all_rows(string query, string rows) => Expect(query, rows);

    [Fact]
    public void Only_long_work_shows_its_progress()
    {
        var (time, lines) = (new FakeTimeProvider(), new List<string>());
        using var progress = new SqlProgress(lines.Add, time);

        progress.Show(() => "quick");
        progress.Report(new RaftBackupProgress(new NodeId("2"), 50, 200));
        time.Advance(SqlProgress.Interval);
        progress.Show(null);
        time.Advance(SqlProgress.Interval);

        lines.ShouldBe(["node 2: 50 of 200 bytes, 25 %"]);
    }

    async Task Expect(string query, string rows) =>
        string.Join('|', (await SqlShopBackup.Ask(shop.File, query)).Lines[1..]).ShouldBe(rows);
}
