namespace AkkaRaft.Backups;

/// <summary>The content of a stored file. Each read is a call of its own, with its own limit on silence.</summary>
/// <param name="content">The body of the answer.</param>
/// <param name="response">Owns the body.</param>
/// <param name="calls">Runs the reads.</param>
internal sealed class StoreDownload(Stream content, IDisposable response, StoreCalls calls) : AnswerBody
{
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(calls.Run(silence => content.ReadAsync(buffer, silence.Token).AsTask(), cancellationToken));

    protected override void Dispose(bool disposing)
    {
        if (disposing) response.Dispose();
        base.Dispose(disposing);
    }
}
