using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Slicing;

namespace AkkaRaft.Persistence.Commands;

/// <summary>Tells a command soon that no node runs. The plug-ins would wait for their whole startup timeout.</summary>
internal static class RunningJournal
{
    /// <exception cref="TimeoutException">The group has not answered within the request timeout.</exception>
    public static async Task Require(JournalGroup group, CancellationToken cancel)
    {
        try
        {
            await group.Unguarded.Read(PageQuery.HeadOf(StoredRange.Id), group.Link.Timeouts.Request, cancel)
                .NoContext();
        }
        catch (RaftException silent) when (GroupLink.IsTransient(silent))
        {
            throw new TimeoutException($"The journal's group \"{group.Name}\" does not answer. This command is its "
                + "client, so a majority of its nodes must run: start the service there, or \"akkaraft journal serve\" "
                + "in its place. If they run, check that this shell has the service's settings and secret.", silent);
        }
    }
}
