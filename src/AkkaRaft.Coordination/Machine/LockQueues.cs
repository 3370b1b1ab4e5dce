namespace AkkaRaft.Coordination.Machine;

/// <summary>Each lock's queue of requests (claims), in log order. Only the first has a fencing token.</summary>
/// <param name="queues">By the lock's name and the claim's position in the log (its revision).</param>
/// <param name="claims">By lease and request.</param>
/// <param name="changes">Each change of a holder.</param>
/// <param name="nextToken">Returns 0 while no lock may be granted.</param>
internal sealed class LockQueues(Table<(string Name, long Ticket), StoredClaim> queues,
    Table<(long Lease, long Request), ClaimPlace> claims, ChangeFeed<LockChanged> changes, Func<long> nextToken)
{
    public ClaimResult Claim(ClaimLock claim, long revision)
    {
        if (claims.TryGetValue((claim.Lease, claim.Request), out var known))
            return known.Name is null ? new ClaimResult(ClaimState.Busy) : ResultOf(queues[(known.Name, known.Ticket)]);

        var token = queues.Matching(claim.Name).Keys.Any() ? 0 : nextToken();
        if (token == 0 && !claim.Waits) return new ClaimResult(ClaimState.Busy);
        var stored = queues[(claim.Name, revision)] = new StoredClaim(claim.Lease, claim.Request, claim.Owner, token);
        claims[(claim.Lease, claim.Request)] = new ClaimPlace(claim.Name, revision);
        if (token != 0) changes.Publish(ChangeOf(claim.Name, stored));
        return ResultOf(stored);
    }

    public void Withdraw(WithdrawClaim withdraw)
    {
        var id = (withdraw.Lease, withdraw.Request);
        var position = claims.GetValueOrDefault(id);
        // A copy of the claim that arrives later would hold the lock for as long as the lease is renewed.
        if (withdraw.MayBeInFlight) claims[id] = new ClaimPlace(null, 0);
        else claims.Remove(id);
        if (position is not null && Dequeue(position)) HandOver(position.Name!);
    }

    public void WithdrawAll(long lease)
    {
        // All claims are dequeued first, so that none of them is granted a lock that another one frees.
        List<string> freed = [];
        foreach (var (id, position) in claims.Matching(lease))
        {
            claims.Remove(id);
            if (Dequeue(position)) freed.Add(position.Name!);
        }

        freed.ForEach(HandOver);
    }

    public void GrantAll()
    {
        foreach (var (position, first) in Firsts(""))
        {
            if (first.Token == 0) TryGrant(position.Name);
        }
    }

    public StoredClaim? HolderOf(string name) =>
        queues.Matching(name).Values.FirstOrDefault() is { Token: not 0 } holder ? holder : null;

    public IEnumerable<LockHolder> Holders(string from) => Firsts(from)
        .Where(first => first.Value.Token != 0).Select(first => ChangeOf(first.Key.Name, first.Value).Holder!);

    public (long Request, long Token)[] GrantedAfterWait(long lease) =>
    [
        .. from position in claims.Matching(lease).Values
           where position.Name is not null
           let claim = queues[(position.Name!, position.Ticket)]
           where claim.Token > position.Ticket
           select (claim.Request, claim.Token),
    ];

    static ClaimResult ResultOf(StoredClaim claim) =>
        new(claim.Token == 0 ? ClaimState.Queued : ClaimState.Granted, claim.Token);

    static LockChanged ChangeOf(string name, StoredClaim holder) =>
        new(name, holder.Lease, holder.Request, new LockHolder(name, holder.Owner, holder.Token));

    IEnumerable<KeyValuePair<(string Name, long Ticket), StoredClaim>> Firsts(string from)
    {
        for (var rest = queues.From((from, 0)); rest.FirstOrDefault() is { Value: not null } first;
            rest = queues.After((first.Key.Name, long.MaxValue)))
            yield return first;
    }

    /// <returns>Whether the claim held its lock.</returns>
    bool Dequeue(ClaimPlace position) =>
        position.Name is not null && queues.Remove((position.Name, position.Ticket), out var claim) && claim.Token != 0;

    void HandOver(string name)
    {
        if (!TryGrant(name)) changes.Publish(new LockChanged(name, 0, 0, null));
    }

    bool TryGrant(string name)
    {
        if (queues.Matching(name).FirstOrDefault() is not { Value: { } next } first
            || nextToken() is not (not 0 and var token)) return false;
        changes.Publish(ChangeOf(name, queues[first.Key] = next with { Token = token }));
        return true;
    }
}
