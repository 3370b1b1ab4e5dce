using Amazon.S3.Model;

namespace AkkaRaft.S3;

/// <summary>The content of an object. Each read has its own limit on silence.</summary>
internal sealed class S3Download(GetObjectResponse response, TimeProvider time) : S3Body
{
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(S3Call.Run(silence => response.ResponseStream.ReadAsync(buffer, silence.Token).AsTask(), time,
            cancellationToken));

    protected override void Dispose(bool disposing)
    {
        if (disposing) response.Dispose();
        base.Dispose(disposing);
    }
}
