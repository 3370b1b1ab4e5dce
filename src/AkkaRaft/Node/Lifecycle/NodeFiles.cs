namespace AkkaRaft.Node;

/// <summary>Files that a node holds open until it ends.</summary>
internal sealed class NodeFiles(params IDisposable?[] files) : IDisposable
{
    /// <inheritdoc />
    public void Dispose()
    {
        foreach (var file in files) file?.Dispose();
    }
}
