using System.Security.Cryptography;
using AkkaRaft.Coordination;

namespace AkkaRaft.Released;

/// <summary>Fills a coordination group, and prints it. A release and this build both compile this file.</summary>
internal static class CoordinationContent
{
    /// <summary>It leaves three leases: that of a key, then of a lock's holder, then of its waiter.</summary>
    public static async Task Write(RaftClient client, int round)
    {
        var keys = new KeyValueStore(client);
        await keys.SetQuota(round * 10_000_000);
        await keys.Put("rewritten", $"round {round}");
        await keys.Put($"{round}/größe/大", "😀");
        await keys.Put($"{round}/empty", "");
        // Above max-command-size, so the log has it in fragments.
        await keys.Put($"{round}/large", Enumerable.Range(round, 200_000).Select(number => (byte)number).ToArray());
        await keys.Transact([KeyCondition.IsMissing("gone/a")],
            [KeyOperation.Put("gone/a", "a"), KeyOperation.Put("gone/b", "b"), KeyOperation.Put("gone/c", "c")]);
        await keys.Delete("gone/a");
        await keys.Transact([KeyCondition.ValueIs("gone/b", "other")], [KeyOperation.Put("never", "written")],
            [KeyOperation.DeletePrefix("gone/")]);
        await using (var ended = await keys.GrantLease(TimeSpan.FromDays(1))) await keys.Put("revoked", "x", ended);
        await keys.Put($"{round}/leased", "alive", await keys.GrantLease(TimeSpan.FromDays(1)));

        var (ann, bob) = (Locks("ann"), Locks("bob"));
        await ann.Acquire($"held {round}");
        await (await bob.Acquire("released")).DisposeAsync();
        // No query shows a waiter, but its claim is the next entry.
        var before = (await keys.Prefix("none")).Revision;
        _ = bob.Acquire($"held {round}");
        while ((await keys.Prefix("none")).Revision == before) await Task.Yield();

        RaftLocks Locks(string owner) => new(client, new() { Owner = owner, LeaseDuration = TimeSpan.FromMinutes(1) });
    }

    /// <summary>Locks, leases, keys and quota. The changes are not available after a restore.</summary>
    public static async Task<List<string>> Read(RaftClient client, bool withChanges)
    {
        await using var locks = new RaftLocks(client);
        var keys = new KeyValueStore(client);
        var (entries, quota) = ((await keys.Prefix("")).Entries, await keys.GetQuota());
        List<string> lines =
        [
            .. await locks.ListHolders().Select(one => $"lock {one.Name}: {one.Owner}, token {one.FencingToken}")
                .ToListAsync(),
            .. await client.ListTimers().Select(timer => timer.Name).Order(StringComparer.Ordinal).ToListAsync(),
            .. entries.Select(entry => $"key {entry.Key}: {Text(entry)}"),
            $"{quota.UsedBytes} of {quota.LimitBytes} bytes",
        ];
        if (!withChanges) return lines;

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await foreach (var (revision, changes) in keys.Watch("", 0, limit.Token))
        {
            lines.AddRange(changes.Select(change => $"change {revision} {change.Key}: {Text(change.Entry)}"));
            if (revision == entries.Max(entry => entry.Revision)) break;
        }

        return lines;
    }

    static string Text(KeyEntry? entry) => entry is null
        ? "deleted"
        : $"\"{(entry.Value.Length < 100 ? entry.Text : Convert.ToHexString(SHA256.HashData(entry.Value.Span), 0, 8))}"
            + $"\", revisions {entry.CreatedRevision} to {entry.Revision}, version {entry.Version}, "
            + $"lease {entry.Lease}";
}
