namespace AkkaRaft.Backups;

/// <summary>
/// Uploads one file: in one request if it is small, and otherwise in parts, with one part in memory. The file appears
/// only with the last request.
/// </summary>
/// <param name="maxParts">The most parts that the service accepts for one file.</param>
internal abstract class PartedUpload(int maxParts)
{
    /// <summary>The smallest part. It is larger than a segment.</summary>
    public const int PartBytes = 16 * 1024 * 1024;

    int _partBytes = PartBytes;
    int _sentParts;
    bool _hasLength;

    /// <param name="write">As for <see cref="IBackupStore.Write"/>.</param>
    public async Task Run(Func<Stream, Task> write)
    {
        using var part = new MemoryStream();
        await write(new SinkStream((bytes, _) => Add(part, bytes)) { ExpectLength = Expect }).NoContext();
        if (_sentParts == 0)
        {
            await SendWhole(part).NoContext();
            return;
        }

        await Send(part).NoContext();
        await JoinParts().NoContext();
    }

    /// <summary>Stores a file that has no parts.</summary>
    protected abstract Task SendWhole(MemoryStream content);

    /// <summary>Sends the next part.</summary>
    protected abstract Task SendPart(MemoryStream content);

    /// <summary>Stores the file that consists of the sent parts.</summary>
    protected abstract Task JoinParts();

    /// <summary>
    /// Chooses the size of the parts for a file of this length. They should not grow during the upload, because
    /// Cloudflare R2 requires the same size of all parts but the last.
    /// </summary>
    void Expect(long length)
    {
        _hasLength = true;
        if (_sentParts == 0) _partBytes = (int)Math.Clamp((length / maxParts) + 1, _partBytes, Array.MaxLength);
    }

    async ValueTask Add(MemoryStream part, ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (part.Length == _partBytes) await Send(part).NoContext();
            var length = (int)Math.Min(bytes.Length, _partBytes - part.Length);
            part.Write(bytes.Span[..length]);
            bytes = bytes[length..];
        }
    }

    async Task Send(MemoryStream part)
    {
        await SendPart(part).NoContext();
        _sentParts++;
        // A store that wraps this one, for example to encrypt, hides the length. Larger parts are then the last resort.
        if (!_hasLength && _sentParts >= maxParts / 2 && _sentParts % (maxParts / 10) == 0) _partBytes *= 2;
        part.SetLength(0);
    }
}
