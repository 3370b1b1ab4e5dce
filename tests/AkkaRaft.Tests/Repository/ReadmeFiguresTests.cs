using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Repository;

/// <summary>The README repeats figures of the benchmarks' report, rounded to three digits.</summary>
public sealed class ReadmeFiguresTests
{
    static readonly string Readme = RepositoryRoot.Read("README.md");
    static readonly string Report = RepositoryRoot.Read("docs", "benchmarks", "README.md");

    [Fact]
    public void The_table_of_speed_has_the_figures_of_the_report()
    {
        string[][] expected =
        [
            BesidePostgreSql("TPC-B, 1,000,000 accounts", inFlight: 100),
            BesidePostgreSql("TPC-B on disk, 10,000,000 accounts", inFlight: 100),
            BesidePostgreSql("TPC-C, 4 warehouses", inFlight: 100),
            BesideRaft("writes", inFlight: 1000),
            BesideRaft("linearizable reads", inFlight: 100),
        ];

        Table(Readme, "Speed").Skip(1).Select(row => row[1..]).ShouldBe(expected);
    }

    [Fact]
    public void The_table_of_speed_names_the_versions_that_were_measured()
    {
        var stores = Table(Readme, "Speed")[0][2..];

        stores.Select(store => store.Split(' ')[0])
            .ShouldBe(["AkkaRaft", "PostgreSQL", "etcd", "dotNext", "Kommander"]);
        stores[1..].ShouldAllBe(store => Report.Contains($"{store}."));
    }

    [Fact]
    public void The_times_of_a_failover_are_those_of_the_report()
    {
        var table = Table(Report, "Failover");

        Regex.Replace(Readme, @"\s+", " ").ShouldContain($"a median of {Cell(table, "akkaraft", "median, ms")} ms; "
            + $"etcd needs {Cell(table, "etcd", "median, ms")} ms. But the slowest of "
            + $"{Cell(table, "akkaraft", "runs")} failovers took {Slowest("akkaraft")} s, "
            + $"and etcd's {Slowest("etcd")} s");

        double Slowest(string system) =>
            Math.Round(double.Parse(Cell(table, system, "max, ms"), CultureInfo.InvariantCulture) / 1000);
    }

    static string[] BesidePostgreSql(string workload, int inFlight)
    {
        var work = $"{workload}, {inFlight} in flight: transactions/s,";
        var row = Table(Report, "Workloads after TPC-B and TPC-C")
            .Single(row => row[0].StartsWith(work, StringComparison.Ordinal));
        var rates = row[1].Split(';')[0].Split(" versus ");
        return [Rounded($"{inFlight}"), .. rates.Select(Rounded), "", "", ""];
    }

    static string[] BesideRaft(string workload, int inFlight)
    {
        var table = Table(Report, "Operations per second");
        return [Rounded($"{inFlight}"), Rate("akkaraft-tx"), "", Rate("etcd"), Rate("dotnext-sync"), Rate("kommander")];

        string Rate(string system) => Rounded(Cell(table, $"{workload}, {inFlight} in flight", system));
    }

    static string Rounded(string figure)
    {
        var value = double.Parse(figure, CultureInfo.InvariantCulture);
        var unit = Math.Pow(10, Math.Floor(Math.Log10(value)) - 2);
        var rounded = Math.Round(value / unit, MidpointRounding.AwayFromZero) * unit;
        return rounded.ToString("N0", CultureInfo.InvariantCulture);
    }

    static string Cell(List<string[]> table, string row, string column) =>
        table.Single(cells => cells[0] == row)[Array.IndexOf(table[0], column)];

    /// <summary>The rows of a section's table, beginning with its header.</summary>
    static List<string[]> Table(string page, string heading) =>
    [
        .. page.Split($"# {heading}\n")[1].Split("\n#")[0].Split('\n')
            .Where(line => line.StartsWith('|') && !line.Contains("---", StringComparison.Ordinal))
            .Select(line => line[1..^1].Split('|', StringSplitOptions.TrimEntries)),
    ];
}
