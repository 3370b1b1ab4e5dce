using System.CommandLine;
using System.Globalization;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Common;

/// <summary>The options of a query: consistency and node.</summary>
public sealed class ReadOptionSet
{
    readonly Option<bool> _local = new("--local")
        { Description = "Read one node's local state, which may be stale; any node unless --node is given." };
    readonly Option<bool> _lease = new("--lease") { Description = "Read under the leader's lease, if the nodes have "
        + "lease-reads on: faster, but relies on their clocks." };

    readonly Option<LogIndex?> _minIndex = new("--min-index")
    {
        Description = "With --local: the minimum log index that the node must have applied.",
        HelpName = "N",
        CustomParser = Parsed.As<LogIndex?>(text => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture,
            out var index)
            ? new LogIndex(index)
            : throw new FormatException($"\"{text}\" is not an index. Use a non-negative integer.")),
    };

    readonly Option<TimeSpan?> _maxStaleness = new("--max-staleness")
    {
        Description = "With --local: the maximum age of the leader's commit index that the node has applied, such as "
            + "500ms.",
        HelpName = "TIME",
        CustomParser = Parsed.As<TimeSpan?>(text => DurationText.Parse(text)),
    };

    readonly Option<NodeId?> _node = new("--node")
    {
        Description = "The node to read from, by its id in --peers. It need not be the leader.",
        HelpName = "ID",
        CustomParser = Parsed.As<NodeId?>(text => NodeId.Parse(text)),
    };

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        ArgumentNullException.ThrowIfNull(command);
        command.Add(_local);
        command.Add(_lease);
        command.Add(_minIndex);
        command.Add(_maxStaleness);
        command.Add(_node);
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(_local) && parsed.GetValue(_lease))
                parsed.AddError("--local and --lease contradict each other: give only one.");
            if (!parsed.GetValue(_local)
                && (parsed.GetResult(_minIndex) ?? parsed.GetResult(_maxStaleness)) is { } only)
                parsed.AddError($"{only.Option.Name} is for --local: other reads are never stale.");
        });
    }

    /// <summary>Reads the options.</summary>
    public ReadOptions Read(ParseResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        return new ReadOptions
        {
            Consistency = result.GetValue(_local) ? ReadConsistency.Local
                : result.GetValue(_lease) ? ReadConsistency.Lease : ReadConsistency.Linearizable,
            From = result.GetValue(_node) is { } node ? ReadFrom.Node(node) : null,
            MinIndex = result.GetValue(_minIndex) ?? LogIndex.Zero,
            MaxStaleness = result.GetValue(_maxStaleness),
        };
    }
}
