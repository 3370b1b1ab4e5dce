using AkkaRaft.Coordination.Leases;
using AkkaRaft.Coordination.Machine;

namespace AkkaRaft.Coordination.Keys;

/// <summary>Reads a page of keys, within any size limit that the group has for answers.</summary>
internal sealed class PageReader(Connection group)
{
    const int MaxAttempts = 10;

    public async Task<KeyPage> Read(GetKeys get, CancellationToken cancel)
    {
        try
        {
            return (await group.QueryPage(most => get with { Limit = most }, get.Limit, 1, cancel).NoContext()).Page;
        }
        catch (ResultUnavailableException)
        {
            for (var attempt = 0; attempt < MaxAttempts; attempt++)
            {
                if (await TryReadFirst(get with { Limit = 0 }, cancel).NoContext() is { } page) return page;
            }

            throw;
        }
    }

    /// <summary>Reads one entry that is too large for a page: its key from an empty page, then its raw row.</summary>
    /// <returns>Null if the key was written or deleted between the two reads.</returns>
    async Task<KeyPage?> TryReadFirst(GetKeys none, CancellationToken cancel)
    {
        var page = await group.Query(none, cancel).NoContext();
        if (page.Next is not { } key) return page;
        if (StoredKey.In(await group.Query(new GetKey(key), cancel).NoContext()) is not { } stored
            || stored.Revision > page.Revision) return null;
        var rest = await group.Query(none with { From = key + '\0' }, cancel).NoContext();
        return new KeyPage([stored.At(key)], page.Revision, rest.Next);
    }
}
