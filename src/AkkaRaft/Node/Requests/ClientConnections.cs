using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Bounds the answers that clients do not take: Akka.Remote keeps them in memory, and never says so. After every
/// <see cref="AskEvery"/> bytes the node sends a question, <see cref="Identify"/>, which Akka answers for any actor:
/// then the client has taken everything before it. Queries run only while there is room for their answers.
/// </summary>
/// <remarks>
/// A connection may use as many bytes as all together leave free of <paramref name="most"/>: one alone gets half, and
/// the next one always as much as each of the others.
/// </remarks>
internal sealed class ClientConnections(long most, int largestAnswer, int mostDelayed)
{
    /// <summary>Larger: that much more memory per connection, beside the bound.</summary>
    public const int AskEvery = 64 * 1024;

    /// <summary>A broken connection may lose a question.</summary>
    public static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(1);

    /// <summary>Then the queries of a client that takes nothing are given up.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    readonly Dictionary<Address, ClientConnection> _far = [];
    readonly Dictionary<string, ClientConnection> _asked = [];

    // In the order in which clients are answered.
    readonly List<ClientConnection> _waiting = [];
    long _underWay;
    long _questions;

    // Requests come in batches of one client, and the hash of an address is dear.
    (IActorRef Client, ClientConnection Connection) _last;

    public int Delayed { get; private set; }

    /// <summary>The same connection while the client's queries run or wait.</summary>
    public ClientConnection Of(IActorRef client)
    {
        if (ReferenceEquals(client, _last.Client)) return _last.Connection;
        if (client.IsNobody() || client.Path.Address is not { HasGlobalScope: true } address)
            return ClientConnection.Near;
        if (!_far.TryGetValue(address, out var connection))
            _far.Add(address, connection = new ClientConnection($"{address.Host}:{address.Port}"));
        _last = (client, connection);
        return connection;
    }

    public ClientConnection Heard(IActorRef client, int reads)
    {
        var connection = Of(client);
        if (!connection.IsNear) (connection.IsHeard, connection.HighestFormat) = (true, reads);
        return connection;
    }

    public bool MayDelay(ClientConnection connection) => connection.Delayed.Count < mostDelayed - Delayed;

    /// <returns>False if the query waits for room.</returns>
    public bool Begin(ClientConnection connection, RunQuery query)
    {
        if (connection.IsNear) return true;
        if (connection.Delayed.Count == 0 && HasRoomForAnswer(connection))
        {
            Count(connection, 1);
            return true;
        }

        if (connection.Delayed.Count == 0) _waiting.Add(connection);
        connection.Delayed.Enqueue(query);
        Delayed++;
        return false;
    }

    public void Ended(ClientConnection connection)
    {
        if (!connection.IsNear) Count(connection, -1);
    }

    /// <summary>Queries that have room now, and count as running.</summary>
    public IReadOnlyList<RunQuery> TakeReady()
    {
        if (Delayed == 0) return [];
        var ready = new List<RunQuery>();
        foreach (var connection in _waiting)
        {
            while (connection.Delayed.Count > 0 && HasRoomForAnswer(connection))
            {
                ready.Add(connection.Delayed.Dequeue());
                Delayed--;
                Count(connection, 1);
            }
        }

        if (ready.Count > 0) _waiting.RemoveAll(connection => connection.Delayed.Count == 0);
        return ready;
    }

    /// <summary>For the result of a command: no room is reserved for it.</summary>
    public bool HasRoomFor(ClientConnection connection, long bytes) =>
        connection.IsNear || connection.Untaken == 0 || Own(connection) + bytes <= most - _underWay;

    /// <summary>For a refusal. Only a client that asks on and takes nothing gets none.</summary>
    public bool HasRoomForWords(ClientConnection connection) => connection.Untaken <= most;

    /// <returns>The question to send now, if one is due.</returns>
    public Identify? Sent(ClientConnection connection, IActorRef client, long bytes, TimeSpan now)
    {
        if (connection.IsNear) return null;
        connection.Unasked += bytes;
        return connection.Unasked < AskEvery ? null : Ask(connection, client, now);
    }

    /// <summary>Unanswered questions to clients that wait for this node.</summary>
    public IReadOnlyList<(IActorRef Client, Identify Question)> AskAgain(TimeSpan now)
    {
        List<ClientConnection> due = [.. _far.Values.Where(connection =>
            connection.Questions.Count > 0 && (connection.IsHeard || connection.Delayed.Count > 0)
            && now - connection.Asked.At >= AskAgainAfter)];
        return [.. due.Select(connection => (connection.Asked.Client, Ask(connection, connection.Asked.Client, now)))];
    }

    Identify Ask(ClientConnection connection, IActorRef client, TimeSpan now)
    {
        (connection.Asked, connection.IsHeard) = ((client, now), false);
        var question = $"akka-raft-{++_questions}";
        connection.Questions.Enqueue((question, connection.Unasked, now));
        _asked.Add(question, connection);
        connection.Untaken += connection.Unasked;
        _underWay += connection.Unasked;
        connection.Unasked = 0;
        return new Identify(question);
    }

    public void OnAnswered(object question, TimeSpan now)
    {
        if (question is not string name || !_asked.TryGetValue(name, out var connection)) return;
        connection.TookAt = now;
        string taken;
        do taken = Forget(connection);
        while (taken != name);
    }

    /// <summary>Akka.Remote has dropped the connection's messages. Returns the queries that waited.</summary>
    public IReadOnlyList<RunQuery> OnGone(Address address)
    {
        if (!_far.TryGetValue(address, out var connection)) return [];
        while (connection.Questions.Count > 0) Forget(connection);
        connection.Unasked = 0;
        if (connection.Running == 0) Remove(address);
        return GiveUp(connection);
    }

    public (ClientConnection Connection, IReadOnlyList<RunQuery> Queries)? TakeSilent(TimeSpan now)
    {
        foreach (var connection in _waiting)
        {
            if (!connection.Questions.TryPeek(out var oldest)) continue;
            var since = connection.TookAt > oldest.At ? connection.TookAt : oldest.At;
            if (now - since >= Patience) return (connection, GiveUp(connection));
        }

        return null;
    }

    /// <summary>The processes may be long gone.</summary>
    public void ForgetIdle()
    {
        foreach (var (address, connection) in _far)
        {
            if (Own(connection) == 0 && connection.Delayed.Count == 0) Remove(address);
        }
    }

    public void Clear()
    {
        _far.Clear();
        _last = default;
        _asked.Clear();
        _waiting.Clear();
        (_underWay, Delayed) = (0, 0);
    }

    void Remove(Address address)
    {
        _far.Remove(address);
        _last = default;
    }

    long Own(ClientConnection connection) => connection.Untaken + ((long)connection.Running * largestAnswer);

    // One query always runs, or nothing would go on.
    bool HasRoomForAnswer(ClientConnection connection) =>
        Own(connection) is var own && (own == 0 || own + largestAnswer <= most - _underWay);

    void Count(ClientConnection connection, int queries)
    {
        connection.Running += queries;
        _underWay += (long)queries * largestAnswer;
    }

    string Forget(ClientConnection connection)
    {
        var (question, bytes, _) = connection.Questions.Dequeue();
        _asked.Remove(question);
        connection.Untaken -= bytes;
        _underWay -= bytes;
        return question;
    }

    IReadOnlyList<RunQuery> GiveUp(ClientConnection connection)
    {
        if (connection.Delayed.Count == 0) return [];
        RunQuery[] queries = [.. connection.Delayed];
        connection.Delayed.Clear();
        Delayed -= queries.Length;
        _waiting.Remove(connection);
        return queries;
    }
}
