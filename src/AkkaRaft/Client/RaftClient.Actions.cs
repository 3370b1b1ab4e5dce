using System.Runtime.CompilerServices;
using Akka;
using Akka.Event;
using Akka.Streams.Dsl;
using AkkaRaft.Client;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft;

/// <content>Change feeds, and the operators' calls for timers and the outbox.</content>
public sealed partial class RaftClient
{
    static readonly TimeSpan LongOutage = TimeSpan.FromSeconds(30);

    long _lastFeedRead;
    long _outageLoggedAt;

    internal TimeSpan Now => _intake.Now;

    /// <summary>The contact points, then further members. A node's own client has that node first.</summary>
    internal IReadOnlyList<RaftMember> KnownNodes =>
    [
        .. Settings.ContactPoints.Select(contact => _intake.Members.FirstOrDefault(member => member.Id == contact.Id)
            ?? contact).UnionBy(_intake.Members, member => member.Id),
    ];

    /// <summary>
    /// Reads a change feed in order, with no gap or repeat, and then waits for further changes. It continues through
    /// failovers and outages until it is canceled. A slow consumer slows only itself.
    /// </summary>
    /// <typeparam name="T">The type with which the feed is declared.</typeparam>
    /// <param name="feed">Its name.</param>
    /// <param name="after">The position of the last change that the reader has processed, or a query's
    /// <c>FeedPosition</c>.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <returns>The enumeration fails with <see cref="ChangesUnavailableException"/> if the feed cannot continue from
    /// the position, and with <see cref="QueryFailedException"/> for a wrong name or type.</returns>
    public IAsyncEnumerable<Change<T>> Changes<T>(string feed, ChangePosition after = default,
        CancellationToken cancellationToken = default)
    {
        RaftSelection.Checked(feed);
        _codec.Admit([typeof(T)]);
        return new FeedReader(this, _codec, feed).Read<T>(after, cancellationToken);
    }

    /// <summary>The same as <see cref="Changes"/>, as an Akka.Streams source with backpressure.</summary>
    /// <inheritdoc cref="Changes" path="/typeparam|/param[@name='feed' or @name='after']" />
    public Source<Change<T>, NotUsed> ChangeSource<T>(string feed, ChangePosition after = default)
    {
        var changes = Changes<T>(feed, after);
        return Source.From(() => changes);
    }

    /// <summary>Lists the timers by name, from the leader, a page at a time.</summary>
    /// <param name="timeout">For each page.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    public IAsyncEnumerable<RaftTimer> ListTimers(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => List(ofOutbox: false, (row, page) =>
    {
        var timer = ActionRows.TimerIn(row);
        var dueIn = timer.Due - (timer.IsWall ? page.UtcTicks : page.Clock.Ticks);
        return new RaftTimer(Encoding.UTF8.GetString(row.Key), (RaftActionState)timer.State, TypeOf(timer.Command),
            new TimeSpan(dueIn), timer.Period > 0 ? new TimeSpan(timer.Period) : null) { Json = JsonOf(timer.Command) };
    }, timeout, cancellationToken);

    /// <summary>Lists the undelivered outbox messages, oldest first, from the leader, a page at a time.</summary>
    /// <inheritdoc cref="ListTimers" path="/param" />
    public IAsyncEnumerable<RaftOutboxMessage> ListOutbox(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => List(ofOutbox: true, (row, _) =>
    {
        var message = ActionRows.MessageIn(row);
        return new RaftOutboxMessage(OutboxSection.IdOf(ActionOrdinal.Of(row.Key), message),
            (RaftActionState)message.State,
            TypeOf(message.Message), message.HasKey ? message.Key : null, EntryFormat.Time(message.TimeMs),
            message.Error.Length > 0 ? message.Error : null) { Json = JsonOf(message.Message) };
    }, timeout, cancellationToken);

    /// <summary>Resumes held timers. Those that are overdue fire at once.</summary>
    /// <param name="selection">Which ones.</param>
    /// <param name="timeout">Default: the request timeout.</param>
    /// <param name="cancellationToken">Ends the wait; the change may still be made.</param>
    /// <returns>How many were selected. After a failover it may be 0 although the change was made.</returns>
    public Task<long> ResumeTimers(RaftSelection selection, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
            Order(new(false, false, selection), timeout, cancellationToken);

    /// <summary>Deletes timers, so that they never fire.</summary>
    /// <inheritdoc cref="ResumeTimers" path="/param|/returns" />
    public Task<long> DropTimers(RaftSelection selection, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
            Order(new(false, true, selection), timeout, cancellationToken);

    /// <summary>Delivers failed or held outbox messages again, with their idempotency keys.</summary>
    /// <inheritdoc cref="ResumeTimers" path="/param|/returns" />
    public Task<long> RetryOutbox(RaftSelection selection, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
            Order(new(true, false, selection), timeout, cancellationToken);

    /// <summary>Deletes outbox messages. The state machine gets no result for them.</summary>
    /// <inheritdoc cref="ResumeTimers" path="/param|/returns" />
    public Task<long> DropOutbox(RaftSelection selection, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Order(new(true, true, selection), timeout, cancellationToken);

    internal Task<ChangeBatch> ReadChanges(RaftMember node, string feed, ChangePosition after, TimeSpan timeout,
        CancellationToken cancellationToken) => Begin((limit, deadline) => new ChangesOperation(
            node, AddressOf(node), Interlocked.Increment(ref _lastFeedRead), feed, after, limit, deadline),
        timeout, cancellationToken);

    /// <summary>One warning stands for all readers of this client, of which there may be thousands.</summary>
    internal void OnFeedOutage(string feed, TimeSpan since, string why)
    {
        var (now, last) = (Now, Volatile.Read(ref _outageLoggedAt));
        if (now - since < LongOutage || now.Ticks - last < LongOutage.Ticks
            || Interlocked.CompareExchange(ref _outageLoggedAt, now.Ticks, last) != last) return;
        Logging.GetLogger(_system, typeof(RaftClient)).Warning("No node has served the feed \"{0}\" of group \"{1}\" "
            + "for {2}, and its reader keeps retrying. {3}", feed, Settings.GroupId, Diagnosis.In(now - since), why);
    }

    static string TypeOf(Proto.Payload payload) => TypeNames.PresentIn(payload.Manifest);

    static string? JsonOf(Proto.Payload payload) =>
        payload.Serializer == Serialization.Json.JsonPayloadSerializer.Id && !payload.Data.IsEmpty
            ? payload.Data.ToStringUtf8()
            : null;

    async Task<long> Order(ActionOrder order, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(order.Selection, "selection");
        return (await Begin((limit, deadline) => new ActionsOperation(order.OfOutbox, [], order, limit, deadline),
            timeout, cancellationToken).NoContext()).Changed;
    }

    async IAsyncEnumerable<T> List<T>(bool ofOutbox, Func<Row, ActionsReply, T> read, TimeSpan? timeout,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (byte[] from = []; ;)
        {
            var page = await Begin((limit, deadline) => new ActionsOperation(ofOutbox, from, null, limit, deadline),
                timeout, cancellationToken).NoContext();
            if (page.Rows is not [.., var last]) yield break;
            foreach (var row in page.Rows) yield return read(new Row(row), page);
            from = [.. new Row(last).Key, 0];
        }
    }
}
