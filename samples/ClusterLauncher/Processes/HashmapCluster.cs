using System.Collections.Immutable;
using System.Globalization;

namespace AkkaRaft.Samples.ClusterLauncher.Processes;

internal sealed class HashmapCluster : IAsyncDisposable
{
    const string Host = "127.0.0.1";

    readonly Lock _gate = new();
    readonly string[] _extraArguments;
    readonly int? _basePort;
    volatile ImmutableList<HashmapNode> _nodes;

    /// <summary>Node N listens at <paramref name="basePort"/> + N, or at a free port.</summary>
    public HashmapCluster(int nodes, string dataFolder, int? basePort = null, params string[] extraArguments)
        : this(Addresses(nodes, basePort), dataFolder, extraArguments) => _basePort = basePort;

    public HashmapCluster(IReadOnlyList<string> initialMembers, string dataFolder, params string[] extraArguments)
    {
        _extraArguments = extraArguments;
        DataFolder = Path.GetFullPath(dataFolder);
        _nodes = [.. initialMembers.Select((address, i) => Make($"{i + 1}", address, joins: false))];
        InitialMembers = Peers;
    }

    /// <summary>HOCON for nodes and clients.</summary>
    public FileInfo? ConfigFile { get; init; }

    /// <summary>The secret that clients need, if the nodes have one.</summary>
    public string? Secret { get; init; }

    public IReadOnlyList<HashmapNode> Nodes => _nodes;

    /// <summary>The first configuration. Every start of an initial member passes it again.</summary>
    public string InitialMembers { get; }

    public string DataFolder { get; }

    /// <summary><c>1=host:port,2=host:port</c></summary>
    public string Peers => string.Join(",", _nodes);

    /// <exception cref="KeyNotFoundException">There is no such node.</exception>
    public HashmapNode this[string id] =>
        Find(id)
        ?? throw new KeyNotFoundException($"There is no node {id}; the nodes are "
        + $"{string.Join(", ", _nodes.Select(n => n.Id))}.");

    public HashmapNode? Find(string id) => _nodes.Find(n => n.Id == id);

    /// <summary>The node will join. Default address: base port + id, or any free port.</summary>
    public HashmapNode Add(string id, string? address = null)
    {
        lock (_gate)
        {
            if (Find(id) is not null) throw new InvalidOperationException($"There is a node {id} already.");
            var node = Make(id, address ?? FreeAddress(id), joins: true);
            _nodes = [.. _nodes.Append(node).OrderBy(n => n.Id.Length).ThenBy(n => n.Id, StringComparer.Ordinal)];
            return node;
        }
    }

    /// <summary>Kills the node; its data stays.</summary>
    public async Task Remove(HashmapNode node)
    {
        lock (_gate) _nodes = _nodes.Remove(node);
        await node.DisposeAsync();
    }

    public string FreeAddress(string? preferredBy = null) =>
        _basePort is { } first
        && int.TryParse(preferredBy, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && first + number <= 65_535 && FreePorts.IsFree(first + number)
            ? $"{Host}:{first + number}"
            : $"{Host}:{FreePorts.InARow(1)}";

    /// <exception cref="InvalidOperationException">A node's port is in use.</exception>
    public void RequireFreePorts()
    {
        var taken = _nodes.Select(n => int.Parse(n.Address.Split(':')[1], CultureInfo.InvariantCulture))
            .Where(p => !FreePorts.IsFree(p)).ToList();
        if (taken.Count > 0)
            throw new InvalidOperationException($"Another process listens on port {string.Join(", ", taken)} of "
                + $"{Host}. Choose others with --base-port.");
    }

    /// <exception cref="TimeoutException">A node was not ready in time.</exception>
    public Task Start(TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        var nodes = _nodes;
        foreach (var node in nodes) node.Start();
        return Task.WhenAll(nodes.Select(n => n.WhenReady(timeout, cancellationToken)));
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) await node.DisposeAsync();
    }

    public static string FolderOf(string dataFolder, string id) => Path.Combine(dataFolder, $"node-{id}");

    static string[] Addresses(int nodes, int? basePort)
    {
        var first = basePort + 1 ?? FreePorts.InARow(nodes);
        return [.. Enumerable.Range(first, nodes).Select(port => $"{Host}:{port}")];
    }

    HashmapNode Make(string id, string address, bool joins) =>
        new(id, address, joins, FolderOf(DataFolder, id), Path.Combine(DataFolder, $"node-{id}.log"), Arguments);

    // A moved node keeps the first list: it matters only for an empty folder.
    IEnumerable<string> Arguments(HashmapNode node) =>
    [
        "server", node.Id, .. node.Joins ? [$"{node}", "--join"]
        : InitialMembers.Split(','),
            .. node.IsMoved && !node.Joins ? ["--address", node.Address] : Array.Empty<string>(),
        "--data", node.DataFolder, .. (node.ConfigFile ?? ConfigFile) is { } file
        ? (string[])["--config", file.FullName]
        : [], .. _extraArguments, .. node.MoreArguments,
    ];
}
