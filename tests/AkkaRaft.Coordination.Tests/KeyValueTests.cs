using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Coordination.Tests;

public sealed class KeyValueTests(CoordinationHost host) : IClassFixture<CoordinationHost>
{
    readonly KeyValueStore _keys = host.Services.GetRequiredService<KeyValueStore>();

    [Fact]
    public async Task Compare_and_set_succeeds_only_with_the_present_revision()
    {
        (await _keys.CompareAndSet("cas", 0, "first")).ShouldBeTrue();
        var first = (await _keys.Get("cas")).ShouldNotBeNull();
        var revision = await _keys.Put("cas", "second");

        (await _keys.CompareAndSet("cas", first.Revision, "lost")).ShouldBeFalse();
        (await _keys.CompareAndSet("cas", revision, "third")).ShouldBeTrue();

        var last = (await _keys.Get("cas")).ShouldNotBeNull();
        (last.Text, last.Version, last.CreatedRevision).ShouldBe(("third", 3, first.Revision));
        (await _keys.Delete("cas"), await _keys.Delete("cas"), await _keys.Get("cas")).ShouldBe((true, false, null));
    }

    [Fact]
    public async Task Pages_cover_a_prefix_or_a_range_once()
    {
        string[] all = ["p/", "p/a", "p/b", "p/ü", "p/\U0001F600"];
        await _keys.Transact([], [.. all.Append("p0").Select(key => KeyOperation.Put(key, ""))]);

        List<string> seen = [];
        for (var from = ""; from is not null;)
        {
            var page = await _keys.Prefix("p/", from, limit: 2);
            seen.AddRange(page.Entries.Select(entry => entry.Key));
            from = page.Next;
        }

        seen.ShouldBe(all);
        (await _keys.Range("p/a", "p/b")).Entries.ShouldHaveSingleItem().Key.ShouldBe("p/a");
    }

    [Fact]
    public async Task Both_branches_of_a_transaction_may_have_one_operation()
    {
        var (get, isMissing) = (KeyOperation.Get("twice"), KeyCondition.IsMissing("twice"));

        (await _keys.Transact([isMissing, isMissing], [get], [get])).Succeeded.ShouldBeTrue();
    }

    [Fact]
    public async Task A_watch_delivers_complete_revisions_and_the_largest_value()
    {
        var large = new byte[1536 * 1024];
        System.Security.Cryptography.RandomNumberGenerator.Fill(large);
        var start = (await _keys.Prefix("w/")).Revision;
        var both = await _keys.Transact([],
            [KeyOperation.Put("w/a", large), KeyOperation.Put("w/b", "b"), KeyOperation.Put("x", large)]);
        await _keys.Put("other", "unseen");
        await _keys.Delete("w/a");

        var seen = await Watch("w/", start, 2);

        seen[0].Revision.ShouldBe(both.Revision);
        seen[0].Changes.Select(change => change.Key).ShouldBe(["w/a", "w/b"]);
        seen[0].Changes[0].Entry!.Value.Span.SequenceEqual(large).ShouldBeTrue();
        seen[1].Changes.ShouldBe([new KeyChange("w/a", null)]);
        (await Watch("w/", both.Revision, 1))[0].Revision.ShouldBe(seen[1].Revision);
        (await _keys.Get("x"))!.Value.Length.ShouldBe(large.Length);
        await Should.ThrowAsync<RevisionCompactedException>(Watch("w/", 1, 1));
        (await Watch("w/", 0, 1))[0].Revision.ShouldBe(both.Revision);
    }

    [Fact]
    public async Task Watches_that_start_anywhere_or_stall_get_each_revision_once()
    {
        var keys = new KeyValueStore(host.Client, new CoordinationOptions { MaxWatchBacklog = 1000 });
        using var limit = new CancellationTokenSource(CoordinationHost.Patience);
        List<long> revisions = [await keys.Put("m/start", "")];
        await using var stalled = keys.Watch("m/", revisions[0], limit.Token).GetAsyncEnumerator();
        var first = stalled.MoveNextAsync();
        List<(int Skipped, Task<List<long>> Seen)> watches = [];

        for (var put = 1; put <= 60; put++)
        {
            var skipped = put % 2 == 0 ? put / 2 : put;
            watches.Add((skipped, keys.Watch("m/", revisions[skipped - 1], limit.Token).Take(61 - skipped)
                .Select(changes => changes.Revision).ToListAsync().AsTask()));
            revisions.Add(await keys.Put($"m/{put % 3}", new byte[100]));
            await keys.Put("unwatched", "");
        }

        foreach (var (skipped, seen) in watches) (await seen).ShouldBe(revisions.Skip(skipped));
        (await first, stalled.Current.Revision).ShouldBe((true, revisions[1]));
        foreach (var revision in revisions.Skip(2))
            (await stalled.MoveNextAsync(), stalled.Current.Revision).ShouldBe((true, revision));
    }

    [Fact]
    public async Task A_lease_takes_its_keys_with_it()
    {
        var lease = await _keys.GrantLease(TimeSpan.FromMinutes(5));
        var revision = await _keys.Put("leased", "up", lease);
        (await _keys.CompareAndSet("leased", revision, "busy")).ShouldBeTrue();

        await lease.DisposeAsync();

        lease.Lost.IsCancellationRequested.ShouldBeTrue();
        await Should.ThrowAsync<LeaseEndedException>(_keys.Put("leased", "late", lease));
        (await _keys.Get("leased")).ShouldBeNull();
    }

    [Fact]
    public async Task A_full_store_refuses_growth_and_still_shrinks()
    {
        await _keys.Put("quota", "long value");
        var before = await _keys.GetQuota();
        await _keys.SetQuota(0);

        await Should.ThrowAsync<QuotaExceededException>(
            _keys.Transact([], [KeyOperation.Delete("quota"), KeyOperation.Put("quota", new byte[1000])]));
        (await _keys.Get("quota"))!.Text.ShouldBe("long value");
        await Should.ThrowAsync<QuotaExceededException>(_keys.Put("quota", "a longer value"));
        await _keys.Put("quota", "long");

        await _keys.SetQuota(before.LimitBytes);
        (await _keys.GetQuota()).UsedBytes.ShouldBe(before.UsedBytes - 6);
    }

    [Fact]
    public async Task A_transaction_that_reads_too_much_changes_nothing()
    {
        await _keys.Put("big", new byte[20_000]);

        await Should.ThrowAsync<InvalidOperationException>(
            _keys.Transact([], [KeyOperation.Put("small", ""), KeyOperation.Get("big"),
                KeyOperation.Get("big")]));

        (await _keys.Get("small")).ShouldBeNull();
    }

    [Fact]
    public async Task Bad_arguments_are_refused_before_anything_is_sent()
    {
        foreach (var key in new[] { "", new string('ü', 513), "\ud800" })
            await Should.ThrowAsync<ArgumentException>(() => _keys.Put(key, "value"));
        await Should.ThrowAsync<ArgumentException>(() => _keys.Put("key", new byte[(1536 * 1024) + 1]));
        await Should.ThrowAsync<ArgumentException>(() =>
            _keys.Transact([], Enumerable.Repeat(KeyOperation.Get("key"), 129)));
    }

    Task<List<KeyChanges>> Watch(string prefix, long after, int count) =>
        _keys.Watch(prefix, after).Take(count).ToListAsync().AsTask().WaitAsync(CoordinationHost.Patience);
}
