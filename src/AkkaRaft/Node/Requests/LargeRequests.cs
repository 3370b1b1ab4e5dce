using Akka.Actor;
using AkkaRaft.Settings;

namespace AkkaRaft.Node;

/// <summary>
/// Downloads large commands and queries from their clients in pieces. A complete one is admitted like any other
/// request. Nothing reaches the log before, so a dead client only holds memory for some seconds.
/// </summary>
internal sealed class LargeRequests(NodeContext context, ClientReplies replies, ProposalBudget budget)
{
    static readonly TimeSpan PieceTimeout = TimeSpan.FromSeconds(10);

    /// <summary>When a request is dropped after its last piece. Normally its reply removes it earlier.</summary>
    static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    // Kept until the reply, or a retry would download and append the request again.
    readonly List<Download> _downloads = [];

    TimeSpan Now => context.Now.Monotonic;

    /// <summary>A patch is one transaction, so an operator's request may exceed the application's limits.</summary>
    public static int OperatorLimitOf(IClientBatch batch) =>
        batch is EditBatch or InspectionBatch ? Serialization.RowEditFormat.MaxBytes : 0;

    public void Begin(IClientBatch batch, ClientRequest request, PayloadReference large, IActorRef client)
    {
        if (_downloads.Exists(known => known.Is(client, request.RequestId))) return;
        var (settings, isQuery) = (context.Settings, batch is QueryBatch);
        if (large.Length > Math.Max(settings.MaxPayloadSize, OperatorLimitOf(batch)))
            replies.RefuseTooLarge(client, request.RequestId, large.Length, isQuery);
        else if (!budget.Fits(large.Length, _downloads.Sum(known => (long)known.Large.Length)))
            replies.RefuseOverload(client, request.RequestId, SettingKeys.MaxPendingProposalBytes, isQuery);
        else
        {
            _downloads.Add(new Download(client, batch, request, large,
                new PiecePull(large.Length, PieceRequest.MaxLength, PieceRequest.Window, Now), Now));
            replies.Batches.OnReply = OnReply;
            Pull(_downloads[^1]);
        }
    }

    /// <returns>A batch with the request, once its last piece has arrived.</returns>
    public IClientBatch? OnPiece(Piece piece, IActorRef client)
    {
        if (_downloads.Find(known => known.Is(client, piece.Id)) is not { Bytes: { } body } download) return null;
        if (piece.Bytes is not { Bytes: var bytes })
        {
            _downloads.Remove(download);
            return null;
        }

        if (!download.Pull.Accept(piece.Offset, bytes.Length, Now)) return null;
        bytes.CopyTo(body.AsMemory(piece.Offset));
        Pull(download);
        if (!download.Pull.IsComplete) return null;

        download.Bytes = null;
        var within = download.Request.AnswerWithin;
        if (within > TimeSpan.Zero) within = new TimeSpan(Math.Max(1, (within - (Now - download.BeganAt)).Ticks));
        ClientRequest[] request = [download.Request with { Body = download.Large.With(body), AnswerWithin = within }];
        return download.Batch is QueryBatch queries
            ? queries with { Requests = request }
            : (ProposeBatch)download.Batch with { Requests = request, Call = null };
    }

    public void OnTick()
    {
        if (_downloads.Count == 0) return;
        foreach (var silent in _downloads.FindAll(known => known.Bytes is not null
            && Now - known.Pull.LastProgress > PieceTimeout))
        {
            replies.Refuse(silent.Client, silent.Request.RequestId, $"Node {context.Id} got no piece of the "
                + $"request for {Phrase.Time(PieceTimeout)}. Nothing was done. Try again.", ClientOutcome.Overloaded,
                isQuery: silent.Batch is QueryBatch);
        }

        _downloads.RemoveAll(known => Now - known.Pull.LastProgress > MaxAge);
        _downloads.ForEach(Pull);
    }

    void OnReply(IActorRef client, long requestId)
    {
        _downloads.RemoveAll(known => known.Is(client, requestId));
        if (_downloads.Count == 0) replies.Batches.OnReply = null;
    }

    void Pull(Download download)
    {
        foreach (var (offset, length) in download.Pull.NextRequests(Now))
        {
            download.Client.Tell(new PieceRequest(download.Batch.Cluster, download.Batch.Group, context.Id,
                download.Request.RequestId, (int)offset, length), context.Self);
        }
    }

    sealed record Download(IActorRef Client, IClientBatch Batch, ClientRequest Request, PayloadReference Large,
        PiecePull Pull, TimeSpan BeganAt)
    {
        /// <summary>The buffer for the pieces; null once the download is complete.</summary>
        public byte[]? Bytes { get; set; } = GC.AllocateUninitializedArray<byte>(Large.Length);

        public bool Is(IActorRef client, long requestId) => Request.RequestId == requestId && Client.Equals(client);
    }
}
