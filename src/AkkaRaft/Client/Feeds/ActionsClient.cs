using System.Runtime.CompilerServices;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Client;

/// <summary>The change feed, timer and outbox calls of a <see cref="RaftClient"/>.</summary>
internal sealed class ActionsClient(RequestChannel channel, IPayloadCodec codec)
{
    public IAsyncEnumerable<Change<T>> Changes<T>(string feed, ChangePosition after, CancellationToken cancellation)
    {
        RaftSelection.Checked(feed);
        codec.Admit([typeof(T)]);
        return new FeedReader(channel, codec, feed).Read<T>(after, cancellation);
    }

    public IAsyncEnumerable<RaftTimer> ListTimers(TimeSpan? timeout, CancellationToken cancellation) =>
        List(ofOutbox: false, TimerIn, timeout, cancellation);

    public IAsyncEnumerable<RaftOutboxMessage> ListOutbox(TimeSpan? timeout, CancellationToken cancellation) =>
        List(ofOutbox: true, (row, _) => MessageIn(row), timeout, cancellation);

    public async Task<long> Order(ActionOrder order, TimeSpan? timeout, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(order.Selection, "selection");
        return (await channel.Ask(new ActionsOperation(order.OfOutbox, [], order), timeout, cancellation).NoContext())
            .Changed;
    }

    /// <returns>False if the leader knows no such projection.</returns>
    public async Task<bool> SetProjection(string name, string journal, long offset, TimeSpan? timeout)
    {
        var order = new ProjectionOffset(name, journal, offset, RaftSetup.Of(channel.System).Entropy() | 1);
        var operation = new ActionsOperation(ofOutbox: false, [], null) { Offset = order };
        return (await channel.Ask(operation, timeout, CancellationToken.None).NoContext()).Changed > 0;
    }

    async IAsyncEnumerable<T> List<T>(bool ofOutbox, Func<Row, ActionsReply, T> read, TimeSpan? timeout,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (byte[] from = []; ;)
        {
            var page = await channel.Ask(new ActionsOperation(ofOutbox, from, null), timeout, cancellation).NoContext();
            if (page.Rows is not [.., var last]) yield break;
            foreach (var row in page.Rows) yield return read(new Row(row), page);
            from = [.. new Row(last).Key, 0];
        }
    }

    static RaftTimer TimerIn(Row row, ActionsReply page)
    {
        var timer = ActionRows.TimerIn(row);
        var dueIn = timer.Due - (timer.IsWall ? page.UtcTicks : page.Clock.Ticks);
        return new RaftTimer(Encoding.UTF8.GetString(row.Key), (RaftActionState)timer.State, TypeOf(timer.Command),
            new TimeSpan(dueIn), timer.Period > 0 ? new TimeSpan(timer.Period) : null) { Json = JsonOf(timer.Command) };
    }

    static RaftOutboxMessage MessageIn(Row row)
    {
        var message = ActionRows.MessageIn(row);
        return new RaftOutboxMessage(OutboxSection.IdOf(ActionOrdinal.Of(row.Key), message),
            (RaftActionState)message.State, TypeOf(message.Message), message.HasKey ? message.Key : null,
            EntryFormat.Time(message.TimeMs), message.Error.Length > 0 ? message.Error : null)
            { Json = JsonOf(message.Message) };
    }

    static string TypeOf(Proto.Payload payload) => TypeNames.CurrentIn(payload.Manifest);

    static string? JsonOf(Proto.Payload payload) =>
        payload.Serializer == Serialization.Json.JsonPayloadSerializer.Id && !payload.Data.IsEmpty
            ? payload.Data.ToStringUtf8()
            : null;
}
