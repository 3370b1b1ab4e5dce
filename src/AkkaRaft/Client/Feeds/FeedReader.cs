using System.Runtime.CompilerServices;
using Akka.Event;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Client;

/// <summary>
/// One reader of a change feed, the ordered changes that a state machine publishes. It holds at most two batches, and
/// requests the next only when its consumer has reached the previous one. It fails over when its node is down, has no
/// leader, or lags.
/// </summary>
internal sealed class FeedReader(RequestChannel channel, IPayloadCodec codec, string feed)
{
    static readonly TimeSpan ReplyTimeout = 4 * FeedProtocol.LongestWait;

    static readonly TimeSpan LongOutage = TimeSpan.FromSeconds(30);

    int _turn;

    /// <summary>The contact points, then the other members. A node's own client has that node first.</summary>
    List<RaftMember> KnownNodes => [.. channel.Settings.ContactPoints
        .Select(contact => channel.Open.Members.FirstOrDefault(member => member.Id == contact.Id) ?? contact)
        .UnionBy(channel.Open.Members, member => member.Id)];

    public async IAsyncEnumerable<Change<T>> Read<T>(ChangePosition after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var next = Next(after, ended.Token);
        try
        {
            while (true)
            {
                var (_, history, rows) = await next.NoContext();
                next = Next(PositionOf(history, rows[^1]), ended.Token);
                foreach (var row in rows)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    yield return Decode<T>(PositionOf(history, row), new Row(row));
                }
            }
        }
        finally
        {
            ended.Cancel();
            RequestChannel.Abandon(next);
        }
    }

    static ChangePosition PositionOf(ulong history, byte[] row) => new(history, ActionOrdinal.Of(new Row(row).Key));

    /// <summary>Polls the nodes in turn until one returns at least one change.</summary>
    async Task<ChangeBatch> Next(ChangePosition after, CancellationToken cancellationToken)
    {
        HashSet<NodeId> withoutFeed = [];
        var (servedAt, why) = (channel.Now, "");
        for (var failures = 0; ; _turn++)
        {
            // One warning covers all readers of this client, of which there may be thousands.
            if (channel.Now - servedAt is var outage && outage >= LongOutage && channel.MayWarn(LongOutage))
                channel.Log.Warning("No node has served the feed \"{0}\" of group \"{1}\" for {2}, and its reader "
                    + "keeps retrying. {3}", feed, channel.Settings.GroupId, Phrase.Time(outage), why);
            var nodes = KnownNodes;
            try
            {
                // All nodes have failed, or none is known. The search waits for a leader and learns the members.
                if (failures++ >= nodes.Count)
                {
                    failures = 0;
                    if (nodes.Count > 0) await channel.Pause(cancellationToken).NoContext();
                    await channel.FindLeader(ReplyTimeout, cancellationToken).NoContext();
                    if ((nodes = KnownNodes).Count == 0) continue;
                }

                var node = nodes[_turn % nodes.Count];
                ChangeBatch batch;
                while ((batch = await Poll(node, after, cancellationToken).NoContext())
                    is { Outcome: ChangesOutcome.Read, Rows: [] }) servedAt = channel.Now;

                if (batch.Outcome == ChangesOutcome.Read) return batch;
                // During a rolling upgrade another node may have the feed.
                if (batch.Outcome == ChangesOutcome.UnknownFeed)
                {
                    withoutFeed.Add(node.Id);
                    if (!nodes.All(known => withoutFeed.Contains(known.Id))) continue;
                }

                if (batch.Outcome != ChangesOutcome.Unavailable) throw ErrorOf(batch.Outcome, node, after);
                why = $"Node {node.Id} has no leader, lags, or has too many readers; see akkaraft explain.";
            }
            catch (NotLeaderException gone) when (gone.IsOtherCluster)
            {
                throw new ChangesUnavailableException($"The feed \"{feed}\" cannot continue. If its group was "
                    + $"restored, give the client the new cluster id and read the state again. {gone.Message}", true);
            }
            catch (RaftException down) when (down is NodeUnreachableException or NotLeaderException
                or OverloadedException)
            {
                why = down.Message;
            }
        }
    }

    Task<ChangeBatch> Poll(RaftMember node, ChangePosition after, CancellationToken cancellationToken) =>
        channel.Ask(new ChangesOperation(node, channel.NextId(), feed, after), ReplyTimeout, cancellationToken);

    Exception ErrorOf(ChangesOutcome outcome, RaftMember node, ChangePosition after)
    {
        const string Remedy = "Read the state with a query that also returns FeedPosition, and continue from that.";
        return outcome switch
        {
            ChangesOutcome.Trimmed => new ChangesUnavailableException($"The feed \"{feed}\" no longer retains the "
                + $"changes after {after}. {Remedy} To retain more, raise the limits in akka.raft.feed.", false),
            ChangesOutcome.OtherHistory => new ChangesUnavailableException($"The position {after} is from before a "
                + $"restore or recovery of this group, or of another group. {Remedy}", true),
            ChangesOutcome.UnknownFeed => new QueryFailedException(
                $"The state machine declares no feed \"{feed}\". Check the name that it gives to ChangeFeed."),
            _ => new QueryFailedException($"The change after {after} in the feed \"{feed}\" does not fit into a "
                + $"message of node {node.Id}. Raise its akka.raft.max-command-size to the default."),
        };
    }

    Change<T> Decode<T>(ChangePosition position, Row row)
    {
        var stored = ActionRows.ChangeIn(row);
        try
        {
            return new Change<T>(
                position, EntryFormat.Time(stored.TimeMs), (T)codec.Decode(ActionRows.PayloadOf(stored.Change_)));
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or InvalidCastException)
        {
            throw new QueryFailedException($"The change at {position} of the feed \"{feed}\" cannot be read as "
                + $"{typeof(T)}: {QuotedError.WithoutOutcome(cause.Message)} Read the feed with its declared type.");
        }
    }
}
