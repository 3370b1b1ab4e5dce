namespace AkkaRaft.Process.Tests.Support;

/// <summary>Keeps <c>hashmap drive</c> busy, then checks the complete history.</summary>
internal sealed class JudgedLoad : IAsyncDisposable
{
    readonly HashmapCluster _cluster;
    readonly DriveSession _session;
    readonly OperationMix _mix;
    readonly LeaderProgress _progress = new();
    readonly CancellationTokenSource _end = new();
    readonly Task _load;

    JudgedLoad(HashmapCluster cluster, int clients, int seed)
    {
        _cluster = cluster;
        _session = DriveSession.Start(cluster, clients);
        _mix = new OperationMix(seed);
        _load = _session.LoadInBursts(_mix.Next, _progress.Note, _end.Token);
    }

    public static JudgedLoad Start(HashmapCluster cluster, int clients = 4, int seed = 20_261_130) =>
        new(cluster, clients, seed);

    /// <summary>Completes when one leader has acknowledged so many more.</summary>
    public Task<string> MakesProgress(int operations = 30) =>
        _progress.WhenAcknowledged(operations, TimeSpan.FromMinutes(2));

    public Task<string> MakesProgressWithout(string leader, int operations = 30)
    {
        _progress.Forget(leader);
        return MakesProgress(operations);
    }

    /// <summary>Raft 8: nothing acknowledged is lost, and the history is linearizable.</summary>
    public async Task Judge(Action<string> say)
    {
        await _end.CancelAsync();
        await _load;
        var loaded = _session.History.Count;
        var reads = await Task.WhenAll(
            _mix.Keys.Select(key => _session.Send(new DriveRequest(OperationKind.Get, key))));
        reads.Where(read => !read.Answer.IsOk).ShouldBeEmpty("Reads of a cluster at rest failed.");
        (await _session.End()).ShouldBe(0);

        var history = _session.History;
        say($"{loaded} operations: {string.Join(", ", history.Take(loaded).CountBy(o => o.Answer.Outcome).Select(o => $"{o.Value} {o.Key}"))}; "
            + $"acknowledged by {string.Join(" ", history.Where(o => o.Answer.IsOk).Select(o => o.Answer.Leader).Distinct())}");
        DriveProtocol.Check(_session, loaded + reads.Length);
        LogOrder.FindError(history).ShouldBeNull();
        var verdict = HashmapModel.Judge(history);
        if (verdict.Picture is { } picture)
            await File.WriteAllTextAsync(Path.Combine(_cluster.DataFolder, "counterexample.svg"), picture);
        verdict.Failure.ShouldBeNull();
        history.Count(o => o.Answer.IsOk)
            .ShouldBeGreaterThan(history.Count / 2, "Otherwise it would have shown little.");
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _session.DisposeAsync();
        _end.Dispose();
    }
}
