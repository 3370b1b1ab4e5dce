namespace AkkaRaft.Client;

/// <summary>A serialized command or query.</summary>
/// <param name="Sent">What its batch carries.</param>
internal readonly record struct RequestBody(Payload Sent)
{
    /// <summary>The payload itself, if <see cref="Sent"/> is only a <see cref="PayloadReference"/> to it.</summary>
    public Payload? Large { get; init; }

    /// <inheritdoc cref="ClientRequest.KeyOwner" />
    public ulong KeyOwner { get; init; }

    public Payload Whole => Large ?? Sent;
}
