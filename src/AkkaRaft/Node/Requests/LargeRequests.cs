using Akka.Actor;
using AkkaRaft.Settings;

namespace AkkaRaft.Node;

/// <summary>
/// Pulls large commands and queries from their clients. Once one is whole, it is checked and answered like any other.
/// Nothing of it is in the log before, so a dead client leaves only memory behind, for some seconds.
/// </summary>
internal sealed class LargeRequests(NodeContext context, ActiveNode node)
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>A client that takes no answers gets no reply, which would end its request here.</summary>
    static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    // From the reference until the reply: a retry meanwhile would fetch and append it all again.
    readonly List<Admitted> _admitted = [];

    TimeSpan Now => context.Now.Monotonic;

    public void Begin(IClientBatch batch, ClientRequest request, PayloadReference large, IActorRef client)
    {
        if (_admitted.Exists(known => known.Is(client, request.RequestId))) return;
        var (settings, isQuery) = (context.Settings, batch is QueryBatch);
        if (large.Length > settings.MaxPayloadSize)
            node.Requests.RefuseTooLarge(client, request.RequestId, large.Length, isQuery);
        else if (_admitted.Count > 0
            && _admitted.Sum(known => (long)known.Large.Length) + large.Length > settings.MaxPendingProposalBytes)
            node.Requests.RefuseOverload(client, request.RequestId, SettingKeys.MaxPendingProposalBytes, isQuery);
        else
        {
            _admitted.Add(new Admitted(client, batch, request, large,
                new PiecePull(large.Length, PieceRequest.MaxLength, PieceRequest.Window, Now)));
            node.Requests.Replies.OnReply = OnReply;
            Pull(_admitted[^1]);
        }
    }

    public void OnPiece(Piece piece, IActorRef client)
    {
        if (_admitted.Find(known => known.Is(client, piece.Id)) is not { Bytes: { } whole } admitted) return;
        if (piece.Bytes is not { Bytes: var bytes })
        {
            _admitted.Remove(admitted);
            return;
        }

        if (!admitted.Pull.Take(piece.Offset, bytes.Length, Now)) return;
        bytes.CopyTo(whole.AsMemory(piece.Offset));
        Pull(admitted);
        if (!admitted.Pull.IsComplete) return;

        admitted.Bytes = null;
        ClientRequest[] request = [admitted.Request with { Body = admitted.Large.With(whole) }];
        // If this node has lost its leadership meanwhile, its core refuses the request.
        if (admitted.Batch is QueryBatch queries) node.Requests.Gather(queries with { Requests = request }, client);
        else node.Requests.Gather((ProposeBatch)admitted.Batch with { Requests = request, Call = null }, client);
    }

    public void OnTick()
    {
        if (_admitted.Count == 0) return;
        foreach (var silent in _admitted.FindAll(known => known.Bytes is not null
            && Now - known.Pull.LastProgress > Patience))
        {
            node.Requests.Refuse(silent.Client, silent.Request.RequestId, $"Node {context.Id} got no piece of the "
                + $"request for {Diagnosis.In(Patience)}. Nothing was done. Try again.", ClientOutcome.Overloaded,
                isQuery: silent.Batch is QueryBatch);
        }

        _admitted.RemoveAll(known => Now - known.Pull.LastProgress > LongestWait);
        _admitted.ForEach(Pull);
    }

    void OnReply(IActorRef client, long requestId)
    {
        _admitted.RemoveAll(known => known.Is(client, requestId));
        if (_admitted.Count == 0) node.Requests.Replies.OnReply = null;
    }

    void Pull(Admitted admitted)
    {
        foreach (var (offset, length) in admitted.Pull.ToAsk(Now))
        {
            admitted.Client.Tell(new PieceRequest(admitted.Batch.Cluster, admitted.Batch.Group, context.Id,
                admitted.Request.RequestId, (int)offset, length), context.Self);
        }
    }

    sealed record Admitted(IActorRef Client, IClientBatch Batch, ClientRequest Request, PayloadReference Large,
        PiecePull Pull)
    {
        /// <summary>Null once it is whole.</summary>
        public byte[]? Bytes { get; set; } = GC.AllocateUninitializedArray<byte>(Large.Length);

        public bool Is(IActorRef client, long requestId) => Request.RequestId == requestId && Client.Equals(client);
    }
}
