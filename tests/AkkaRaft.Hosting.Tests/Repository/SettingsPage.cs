using System.Text.RegularExpressions;
using System.Xml.Linq;
using AkkaRaft.Hosting.Reading;

namespace AkkaRaft.Hosting.Tests.Repository;

/// <summary>Generates docs/settings.md from the files of defaults, and from the options that a host binds.</summary>
internal static partial class SettingsPage
{
    public const string Command = "AKKARAFT_REWRITE_GOLDEN=1 ./build.sh test The_table_of_settings_is_current";

    /// <summary>Each file, with the block that has AkkaRaft's own settings.</summary>
    static readonly (string File, string Block)[] Sources =
    [
        ("hocon/raft.conf", "akka.raft"), ("hocon/raft.conf", "akka.actor.raft-dispatcher"),
        ("hocon/sockets.conf", OptionKeys.Tcp), ("hocon/tls.conf", "akka.raft.tls"),
        ("hocon/cluster.conf", "akka.raft.cluster"), ("hocon/lease.conf", "akka.coordination.lease.raft"),
        ("src/AkkaRaft.Persistence/persistence.conf", "akka.persistence.raft"),
    ];

    /// <summary>Keys by which Akka.NET finds our classes.</summary>
    static readonly string[] Wiring = ["akka.actor.raft-dispatcher.type", "akka.coordination.lease.raft.lease-class"];

    public static IReadOnlyList<Row> Rows { get; } = Collect();

    public static string Text() => $"""
        # Settings

        Each row has a setting's key in [HOCON](configuration.md#hocon-files). Below the key is its name in a group's
        section of [`appsettings.json`](hosting.md#settings), if it has one. For example, `akka.raft.data-dir` is
        `DataDir` in the section `Raft`, or the environment variable `Raft__DataDir`. The names beside
        `akka.raft.client` are for the section of [a process without a node](hosting.md#a-process-without-a-node).

        Most clusters need only `ClusterId`, `Members`, `NodeId` and `DataDir`, and in production
        [`Secret`](security.md) and [`Backup`](backups.md). Write durations as `100ms`, `5s` or `1m`, and sizes as
        `64KiB` or `1MiB`. The values of `akka.raft.tls` are those of [tls.conf](../hocon/tls.conf), which is for
        certificates of your own.

        | setting | default | meaning |
        |---|---|---|
        {string.Join('\n', Rows.Select(LineOf))}

        This table is generated from the defaults in [hocon](../hocon) and from the host's options. To regenerate
        it, run `{Command}`.

        """.ReplaceLineEndings("\n");

    static List<Row> Collect()
    {
        var options = OptionKeys.OfNode.Select(option => (option, Key: FullKey(option, "akka.raft")))
            .Concat(OptionKeys.OfClient.Select(option => (option, Key: FullKey(option, "akka.raft.client"))))
            .ToLookup(one => one.Key, one => one.option);
        var inHocon = Sources.SelectMany(source => Read(source.File)
                .Where(row => row.Key!.StartsWith($"{source.Block}.", StringComparison.Ordinal)))
            .Where(row => !Wiring.Contains(row.Key))
            .Select(row => row with { Options = [.. options[row.Key].Select(option => option.Name).Distinct()] })
            .ToList();
        var ofHost = options.Where(same => same.Key is null || !inHocon.Exists(row => row.Key == same.Key))
            .SelectMany(same => same.DistinctBy(option => option.Name)
                .Select(option => new Row(same.Key, null, SummaryOf(option)) { Options = [option.Name] }));
        return [.. inHocon, .. ofHost];
    }

    static string? FullKey(OptionKey option, string block) => option.Scope switch
    {
        OptionScope.Group => $"{block}.{option.Key}",
        OptionScope.System => option.Key,
        _ => null,
    };

    /// <summary>Akka.NET's parser drops comments. Our files have one key on each line, below its comment.</summary>
    static IEnumerable<Row> Read(string file)
    {
        var (blocks, comment) = (new Stack<string>(), new List<string>());
        foreach (var line in File.ReadLines(RepositoryRoot.PathOf(file)).Select(line => line.Trim()))
        {
            if (line.StartsWith('#'))
            {
                comment.Add(line.TrimStart('#', ' '));
                continue;
            }

            var (name, value) = line.Split('=', 2, StringSplitOptions.TrimEntries) is [var key, var text]
                ? (key, text)
                : (line.Split(' ')[0], line.StartsWith("groups {", StringComparison.Ordinal) ? "{ }" : null);
            if (value is not null)
                yield return new(string.Join('.', blocks.Reverse().Append(name)), value, string.Join(' ', comment));
            if (line.EndsWith('{')) blocks.Push(name);
            else if (line == "}") blocks.Pop();
            comment.Clear();
        }
    }

    /// <summary>The XML documentation of an option that no file of defaults has. It names the default.</summary>
    static string SummaryOf(OptionKey option)
    {
        var owner = typeof(RaftOptions).GetProperty(option.Parent ?? "")?.PropertyType ?? typeof(RaftOptions);
        var id = $"P:{owner.GetProperty(option.OwnName)!.DeclaringType}.{option.OwnName}";
        var summary = XDocument.Load(Path.ChangeExtension(owner.Assembly.Location, ".xml")).Descendants("member")
            .Single(member => (string?)member.Attribute("name") == id).Element("summary")!;
        return string.Concat(summary.Nodes().Select(node => node switch
        {
            XElement { FirstAttribute: { } reference } => reference.Value.Split('.')[^1],
            XElement code => code.Value,
            _ => ((XText)node).Value,
        }));
    }

    static string LineOf(Row row)
    {
        var names = row.Options.Prepend(row.Key).OfType<string>().Select(name => $"`{name}`");
        var meaning = Markup().Replace(Spaces().Replace(row.Meaning.Trim(), " "), @"\$0");
        return $"| {string.Join("<br>", names)} | {(row.Default is null ? "" : $"`{row.Default}`")} | "
            + $"{Page().Replace(meaning, "[$1]($1)")} |";
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"[|<*$@]")]
    private static partial Regex Markup();

    [GeneratedRegex(@"docs/([\w/-]+\.md)")]
    private static partial Regex Page();

    /// <summary>A setting. Without a key it exists only in a host, and its options are its names there.</summary>
    internal sealed record Row(string? Key, string? Default, string Meaning)
    {
        public string[] Options { get; init; } = [];
    }
}
