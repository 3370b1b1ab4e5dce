using System.CommandLine;
using System.CommandLine.Parsing;

namespace AkkaRaft.Tool;

/// <summary>Identifies the stopped node whose data an offline command works on.</summary>
/// <param name="Node">Its id.</param>
/// <param name="Cluster">Its cluster; null for the file's.</param>
/// <param name="DataDir">Its data folder; null for the file's, or the default.</param>
/// <param name="ConfigFile">The file of <c>--config</c>; null for none.</param>
public sealed record OfflineOptions(NodeId Node, ClusterId? Cluster, string? DataDir, FileInfo? ConfigFile)
{
    /// <summary>The node's group; null for the file's, or the default.</summary>
    public GroupId? Group { get; init; }
}

/// <summary>The options of commands for a stopped node.</summary>
public sealed class OfflineOptionSet
{
    readonly OperatorProgram _app;
    readonly Argument<NodeId> _id = CommonOptions.NodeArgument();
    readonly Option<string?> _data;
    readonly Option<FileInfo> _config;
    readonly Option<ClusterId> _cluster;
    readonly Option<GroupId?> _group = CommonOptions.Group();

    /// <summary>Creates the options.</summary>
    public OfflineOptionSet(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        _app = app;
        if (app.ServesAnyGroup)
            (_id.Arity, _id.Description) = (ArgumentArity.ZeroOrOne, "The node id. [default: from --config]");
        _data = CommonOptions.Data(app);
        _cluster = CommonOptions.Cluster(app);
        _config = ConfigFile.Option(
            $"A HOCON file {(app.ServesAnyGroup ? "or appsettings.json " : "")}with the settings that the node runs "
            + "with: data-dir, or the journal plugin of an external database.");
    }

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        ArgumentNullException.ThrowIfNull(command);
        command.Add(_id);
        if (_app.DataOf is null) command.Add(_data);
        command.Add(_config);
        command.Add(_cluster);
        if (!_app.ServesAnyGroup) return;

        command.Add(_group);
        command.Validators.Add(result => ApplicationFile.Complete(result, FileOf(result), settings =>
            ApplicationFile.WhichCluster(result.GetResult(_cluster) is not null, settings)
            ?? (result.GetResult(_data) is null && FileOf(result) is null
                ? "Where is the node's data? Give --data DIR, or --config FILE with the node's own akka.raft.data-dir."
                : !NamesNode(result) && ApplicationFile.Node(FileOf(result)) is null ? "Which node? Name its id."
                : null)));
    }

    bool NamesNode(CommandResult result) => result.GetResult(_id) is { Tokens.Count: > 0 };

    // A restore names a new cluster, and still needs the rest of the service's settings.
    FileInfo? FileOf(CommandResult result) => ApplicationFile.Of(result.GetValue(_config), !_app.ServesAnyGroup
        || (result.GetResult(_cluster) is not null
            && (result.GetResult(_data) is not null || !ServiceSettings.Here.Exists)));

    /// <summary>Reads the options.</summary>
    public OfflineOptions Read(ParseResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        var file = FileOf(result.CommandResult);
        var node = NamesNode(result.CommandResult) ? result.GetRequiredValue(_id) : ApplicationFile.Node(file)!.Value;
        ClusterId? cluster = result.GetResult(_cluster) is not null ? result.GetRequiredValue(_cluster)
            : _app.ServesAnyGroup ? null
            : ClusterId.Parse(_app.Name);
        var data = _app.DataOf is { } folder ? folder(result, node) : result.GetValue(_data);
        return new OfflineOptions(node, cluster, data, file)
        {
            Group = _app.ServesAnyGroup ? result.GetValue(_group) : null,
        };
    }
}
