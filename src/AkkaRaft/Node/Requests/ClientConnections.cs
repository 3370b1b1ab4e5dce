using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Backpressure for answers. Akka.Remote buffers unsent messages without limit and without notice. So after every <see
/// cref="ProbeInterval"/> the node sends a probe, an <see cref="Identify"/>, which Akka answers for any actor: the
/// answer acknowledges all earlier bytes. A query runs only when memory can be reserved for its answer.
/// </summary>
/// <remarks>
/// A connection may use as many bytes of <paramref name="maxBytes"/> as all connections together leave free. So a
/// single one gets half, and a further one always gets as much as each of the others.
/// </remarks>
internal sealed class ClientConnections(long maxBytes, int largestAnswer, int maxDelayed)
{
    /// <summary>The fewest bytes between two probes.</summary>
    public const int MinProbeInterval = 64 * 1024;

    /// <summary>When an unanswered probe is repeated: a broken connection may have lost it.</summary>
    public static readonly TimeSpan ReprobeAfter = TimeSpan.FromSeconds(1);

    /// <summary>After this long without an acknowledgment, a client's delayed queries are abandoned.</summary>
    public static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(10);

    const string ProbePrefix = Authorization.AccessPolicy.ProbePrefix;

    readonly Dictionary<Address, ClientConnection> _remote = [];
    readonly Dictionary<string, ClientConnection> _byProbe = [];

    // In the order in which clients are answered.
    readonly List<ClientConnection> _waiting = [];
    long _inFlightBytes;
    long _lastProbe;

    // Requests come in batches from one client, and hashing an address is expensive.
    (IActorRef Client, ClientConnection Connection) _last;

    public int Delayed { get; private set; }

    /// <summary>
    /// The bytes between two probes, which each connection may use beyond the bound. A probe costs two messages, so
    /// a few connections share a sixteenth of the bound.
    /// </summary>
    long ProbeInterval => Math.Max(MinProbeInterval, maxBytes / 16 / Math.Max(4, _remote.Count));

    /// <summary>The client's connection. It stays the same object while its queries run or wait.</summary>
    public ClientConnection Of(IActorRef client)
    {
        if (ReferenceEquals(client, _last.Client)) return _last.Connection;
        if (client.IsNobody() || client.Path.Address is not { HasGlobalScope: true } address)
            return ClientConnection.Local;
        if (!_remote.TryGetValue(address, out var connection))
            _remote.Add(address, connection = new ClientConnection($"{address.Host}:{address.Port}"));
        _last = (client, connection);
        return connection;
    }

    public ClientConnection OnRequest(IActorRef client, int highestFormat)
    {
        var connection = Of(client);
        if (connection.IsLocal) return connection;
        connection.HasNewRequest = true;
        connection.HighestFormat = highestFormat;
        return connection;
    }

    public bool MayDelay(ClientConnection connection) => connection.Delayed.Count < maxDelayed - Delayed;

    /// <summary>
    /// Whether a query must wait for memory. Slow queries of one type can fill a connection's share with their
    /// reservations. Other types then get a little more, so that they still have their turns.
    /// </summary>
    public bool MustDelay(ClientConnection connection, Type query) => connection.Delayed.TryPeek(out var first)
        ? first.Query.GetType() == query || largestAnswer + (BytesOf(connection) * 3 / 4) > maxBytes - _inFlightBytes
        : !HasRoomForAnswer(connection);

    /// <returns>False if the query is delayed.</returns>
    public bool ReserveOrDelay(ClientConnection connection, RunQuery query)
    {
        if (connection.IsLocal) return true;
        if (!MustDelay(connection, query.Query.GetType()))
        {
            Count(connection, 1);
            return true;
        }

        if (connection.Delayed.Count == 0) _waiting.Add(connection);
        connection.Delayed.Enqueue(query);
        Delayed++;
        return false;
    }

    public void Release(ClientConnection connection)
    {
        if (!connection.IsLocal) Count(connection, -1);
    }

    /// <summary>Takes the delayed queries that fit now, and reserves memory for them.</summary>
    public IReadOnlyList<RunQuery> TakeReady()
    {
        if (Delayed == 0) return [];
        var ready = new List<RunQuery>();
        foreach (var connection in _waiting)
        {
            while (connection.Delayed.Count > 0 && HasRoomForAnswer(connection))
            {
                var query = connection.Delayed.Dequeue();
                Delayed--;
                if (query.Claim is { IsWithdrawn: true }) continue;
                ready.Add(query);
                Count(connection, 1);
            }
        }

        _waiting.RemoveAll(connection => connection.Delayed.Count == 0);
        return ready;
    }

    /// <summary>Whether a command's result may be sent. Unlike an answer, it has no reserved memory.</summary>
    public bool HasRoomFor(ClientConnection connection, long bytes) =>
        connection.IsLocal || connection.UnackedBytes == 0
        || BytesOf(connection) + bytes <= maxBytes - _inFlightBytes;

    /// <summary>Whether a refusal may be sent. False only if a client sends, but acknowledges nothing.</summary>
    public bool HasRoomForRefusal(ClientConnection connection) => connection.UnackedBytes <= maxBytes;

    /// <returns>The probe to send now, if one is due.</returns>
    public Identify? OnSent(ClientConnection connection, IActorRef client, long bytes, TimeSpan now)
    {
        if (connection.IsLocal) return null;
        connection.Client = client;
        connection.UnprobedBytes += bytes;
        return connection.UnprobedBytes < ProbeInterval ? null : NewProbe(connection, now);
    }

    /// <summary>
    /// New probes for clients that wait for this node, and have not answered the last one. Also for bytes that
    /// <see cref="RemoveIdle"/> would forget.
    /// </summary>
    public IReadOnlyList<(IActorRef Client, Identify Probe)> Reprobe(TimeSpan now)
    {
        List<ClientConnection> due = [.. _remote.Values.Where(connection => connection.UnprobedBytes >= MinProbeInterval
            || (connection.Probes.Count > 0 && (connection.HasNewRequest || connection.Delayed.Count > 0)
                && now - connection.ProbedAt >= ReprobeAfter))];
        return [.. due.Select(connection => (connection.Client, NewProbe(connection, now)))];
    }

    Identify NewProbe(ClientConnection connection, TimeSpan now)
    {
        (connection.ProbedAt, connection.HasNewRequest) = (now, false);
        var probe = $"{ProbePrefix}{++_lastProbe}";
        connection.Probes.Enqueue((probe, connection.UnprobedBytes, now));
        _byProbe.Add(probe, connection);
        connection.UnackedBytes += connection.UnprobedBytes;
        _inFlightBytes += connection.UnprobedBytes;
        connection.UnprobedBytes = 0;
        return new Identify(probe);
    }

    public static bool IsProbe(string id) => id.StartsWith(ProbePrefix, StringComparison.Ordinal);

    /// <summary>An answer to a probe also acknowledges all earlier ones.</summary>
    public void OnAcknowledged(string probe, TimeSpan now)
    {
        if (!_byProbe.TryGetValue(probe, out var connection)) return;
        connection.AckedAt = now;
        string acknowledged;
        do acknowledged = Acknowledge(connection);
        while (acknowledged != probe);
    }

    /// <summary>Akka.Remote has dropped the connection's messages. Returns the queries that waited.</summary>
    public IReadOnlyList<RunQuery> OnDisconnected(Address address)
    {
        if (!_remote.TryGetValue(address, out var connection)) return [];
        while (connection.Probes.Count > 0) Acknowledge(connection);
        connection.UnprobedBytes = 0;
        if (connection.Running == 0) Remove(address);
        return TakeDelayed(connection);
    }

    public (ClientConnection Connection, IReadOnlyList<RunQuery> Queries)? TakeSilent(TimeSpan now)
    {
        foreach (var connection in _waiting)
        {
            if (!connection.Probes.TryPeek(out var oldest)) continue;
            var since = connection.AckedAt > oldest.At ? connection.AckedAt : oldest.At;
            if (now - since >= SilenceTimeout) return (connection, TakeDelayed(connection));
        }

        return null;
    }

    /// <summary>Removes idle connections, whose processes may have ended long ago.</summary>
    public void RemoveIdle()
    {
        foreach (var (address, connection) in _remote)
        {
            if (BytesOf(connection) == 0 && connection.Delayed.Count == 0) Remove(address);
        }
    }

    public void Clear()
    {
        _remote.Clear();
        _last = default;
        _byProbe.Clear();
        _waiting.Clear();
        (_inFlightBytes, Delayed) = (0, 0);
    }

    void Remove(Address address)
    {
        _remote.Remove(address);
        _last = default;
    }

    long BytesOf(ClientConnection connection) => connection.UnackedBytes + ((long)connection.Running * largestAnswer);

    // One query may always run, or the connection would never make progress.
    bool HasRoomForAnswer(ClientConnection connection) =>
        BytesOf(connection) is var own && (own == 0 || own + largestAnswer <= maxBytes - _inFlightBytes);

    void Count(ClientConnection connection, int queries)
    {
        connection.Running += queries;
        _inFlightBytes += (long)queries * largestAnswer;
    }

    string Acknowledge(ClientConnection connection)
    {
        var (probe, bytes, _) = connection.Probes.Dequeue();
        _byProbe.Remove(probe);
        connection.UnackedBytes -= bytes;
        _inFlightBytes -= bytes;
        return probe;
    }

    IReadOnlyList<RunQuery> TakeDelayed(ClientConnection connection)
    {
        if (connection.Delayed.Count == 0) return [];
        RunQuery[] queries = [.. connection.Delayed];
        connection.Delayed.Clear();
        Delayed -= queries.Length;
        _waiting.Remove(connection);
        return queries;
    }
}
