namespace AkkaRaft.Client;

/// <content>Requests with messages of their own. Their classes have what is special to them.</content>
internal sealed partial class RaftClientActor
{
    readonly List<RequestOperation> _requests = [];

    public TimeSpan NextPoll => _intake.Now + _settings.LeaderPollInterval;

    public void Answer<T>(Operation<T> operation, T answer)
    {
        if (End(operation, null)) operation.Succeed(answer, _delivery);
    }

    public void Fail(Operation operation, Exception error)
    {
        if (End(operation, error)) operation.Fail(error);
    }

    public void LeadsNoLonger(Attempt asked)
    {
        if (_view.Leads(asked)) _view.Lose();
    }

    void Ask(RequestOperation request)
    {
        request.SendAt = _intake.Now + (request.AskAgainAfter ?? _settings.LeaderPollInterval);
        if (PlaceOf(request) is { } node)
            Tell(node, request.MessageTo(_settings.ClusterId, _settings.GroupId));
    }

    void AskLeader(NodeId leader, NodeAddress address)
    {
        if (_requests.Count == 0) return;
        foreach (var request in _requests.Where(request => request.MayGoToLeader(_intake.Now))
            .OrderBy(request => request.GoesLast))
        {
            request.RequestId = _table.NextRequestId();
            var message = request.MessageTo(_settings.ClusterId, _settings.GroupId);
            request.Attempt = new Attempt(leader, address, _view.Term, message);
            _search.Sent(_intake.Now);
            Tell(address, message);
        }
    }

    void OnReply(INodeReply reply)
    {
        // Before the hint, which may send again what is still under way.
        foreach (var request in _requests.ToArray()) request.OnReply(reply, this);
        if (reply.Leader is { } hint) OnHint(reply.From, hint);
        else OnHeard(reply.From);
    }
}
