namespace AkkaRaft.Serialization;

/// <summary>Maps the results and row ranges of state checks, which compare replicas, to and from Protobuf.</summary>
internal static class StateCheckFormat
{
    public static Proto.StateCheckStatus Write(RaftStateCheckStatus status) => new()
    {
        Checked = status.CheckedAt.Value,
        Equal = status.EqualAt.Value,
        Divergence = Write(status.Divergence),
    };

    public static RaftStateCheckStatus Read(Proto.StateCheckStatus status) =>
        new(Index(status.Checked), Index(status.Equal), Read(status.Divergence));

    public static Proto.StateCheckStatus Write(CheckEnded ended)
    {
        var written = Write(ended.Status);
        if (ended.Digest is var (contracts, rows, hash, build))
            written.Digest = new Proto.StateDigest { Contracts = contracts, Rows = rows, Hash = hash, Build = build };
        return written;
    }

    public static CheckEnded ReadNote(Proto.StateCheckStatus note) => new(Read(note))
    {
        Digest = note.Digest is { } read ? new StateDigest(read.Contracts, read.Rows, read.Hash, read.Build) : null,
    };

    public static Proto.Divergence? Write(RaftDivergence? found)
    {
        if (found is null) return null;
        var written = new Proto.Divergence
        {
            After = found.After.Value,
            Index = found.Index.Value,
            Replicas = { found.Replicas.Select(nodes =>
                new Proto.Divergence.Types.Replicas { Nodes = { nodes.Select(node => node.Value) } }) },
        };
        if (found.Table is { } table) written.Table = table;
        if (found.Key is { } key) written.Key = key;
        return written;
    }

    public static RaftDivergence? Read(Proto.Divergence? found) => found switch
    {
        null => null,
        { Replicas: var all } when all.Count < 2 || all.Any(replicas => replicas.Nodes.Count == 0) =>
            throw WireChecks.Bad("its divergence does not name two sets of nodes"),
        _ => new RaftDivergence(Index(found.After), Index(found.Index),
            [.. found.Replicas.Select(replicas => replicas.Nodes.Select(WireChecks.Node).ToList())])
        {
            Table = found.HasTable ? found.Table : null,
            Key = found.HasKey ? found.Key : null,
        },
    };

    public static Proto.DigestRange Write(DigestRange range) => new()
    {
        Check = EntryFormat.Write(range.Check), First = range.First, Step = range.Step, Parts = range.Parts,
        IsOfBytes = range.IsOfBytes,
    };

    public static DigestRange Read(Proto.DigestRange? range) =>
        range is { First: >= 0, Step: > 0, Parts: > 0 and <= DigestRange.MaxParts }
            ? new DigestRange(EntryFormat.Read(range.Check, "check"), range.First, range.Step, range.Parts)
                { IsOfBytes = range.IsOfBytes }
            : throw WireChecks.Bad("it has no valid range of rows");

    static LogIndex Index(long value) => WireChecks.Index(value, "index of a check");
}
