using Akka.Actor;
using AkkaRaft.Client;
using AkkaRaft.Serialization;
using AkkaRaft.TestKit.Checking;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>A real RaftClient with one operation at a time, and its actor, which takes any number.</summary>
internal sealed class SimulatedClient
{
    static readonly SimulatedRead DefaultRead = new(ReadConsistency.Linearizable);

    readonly SimulatedWorld _world;
    readonly ClientHost _host;
    readonly Queue<SimulatedOperation> _waiting = [];
    readonly MessageKinds _kinds = new();

    SimulatedActor? _actor;
    bool _isBusy;
    LogIndex _highestIndex;

    public SimulatedClient(SimulatedWorld world, int number, ClientHost host)
    {
        _world = world;
        _host = host;
        Number = number;
        Client = MakeClient();
    }

    public int Number { get; }

    public SimulatedHost Host => _host.Host;

    /// <summary>The real client. Each restart creates a new one.</summary>
    public RaftClient Client { get; private set; }

    /// <summary>The node in whose process its next operations run while that node is up; null for none.</summary>
    public SimulatedNode? Node { get; set; }

    /// <summary>The names of its actors, one per start.</summary>
    public HashSet<string> ActorNames { get; } = [];

    /// <summary>Operations that have not ended.</summary>
    public int Pending => _waiting.Count + (_isBusy ? 1 : 0);

    /// <summary>Messages to its actor that have no reply yet.</summary>
    public int Told { get; private set; }

    Invariants.ClientBook Book => _world.History.View.Clients;

    /// <summary>Uses the client in its process, concurrently with its operations.</summary>
    public void Run(Action<RaftClient> call) => _world.Kernel.RunAs(Host, () => call(Client));

    public SimulatedOperation Begin(object input, bool isQuery, TimeSpan timeout, SimulatedRead? read)
    {
        var operation = new SimulatedOperation(Number, input, isQuery, timeout) { Read = read };
        _waiting.Enqueue(operation);
        if (!_isBusy) _world.Kernel.RunAs(Host, () => _ = Work());
        return operation;
    }

    /// <summary>Tells its actor a message, and passes the reply to <paramref name="reply"/>.</summary>
    public SimulatedOperation Tell(object input, IActorRef sender, Action<object>? reply = null)
    {
        var operation = new SimulatedOperation(Number, input, _kinds.Of(input).IsQuery, Client.Settings.RequestTimeout);
        _world.Kernel.RunAs(Host, () => _ = Tell());
        return operation;

        async Task Tell()
        {
            Told++;
            _world.Counters.ActorMessages++;
            await Perform(operation, (_actor ??= new SimulatedActor(_world, this)).SenderFor(sender), reply);
            Told--;
        }
    }

    /// <summary>The present operation ends as unknown; the waiting ones go to a new client.</summary>
    public void Restart()
    {
        var old = Client;
        (Client, _actor) = (MakeClient(), null);
        _world.Kernel.RunAs(Host, () => _ = old.DisposeAsync().AsTask());
    }

    /// <summary>Forgets the highest index seen, since a forced recovery may have lost it.</summary>
    public void BeginHistory() => _highestIndex = LogIndex.Zero;

    /// <summary>Requests a leadership transfer, concurrently with the client's operations.</summary>
    public void TransferLeadership(NodeId? to, Action done) =>
        _world.Kernel.RunAs(Host, () => _ = Transfer(to, done));

    async Task Transfer(NodeId? to, Action done)
    {
        try
        {
            await Client.TransferLeadership(to);
            done();
        }
        catch (Exception ended) when (ended is RaftException or ObjectDisposedException)
        {
            // The transfer was refused, or the client restarted.
        }
        catch (Exception broken)
        {
            _world.Fail("client", $"client {Number} threw {broken.GetType().Name} when it asked for another leader: "
                + $"{broken.Message}");
        }
    }

    RaftClient MakeClient()
    {
        var (client, name) = _host.MakeClient();
        ActorNames.Add(name);
        return client;
    }

    async Task Work()
    {
        _isBusy = true;
        while (_waiting.TryDequeue(out var operation)) await Perform(operation);
        _isBusy = false;
    }

    async Task Perform(SimulatedOperation operation, SimulatedActor.Sender? sender = null, Action<object>? reply = null)
    {
        var options = (operation.Read ?? DefaultRead).ToOptions(_highestIndex);
        var started = new Operation(_world.Operations.Count + 1, Number, operation.Input, operation.IsQuery, _world.Now,
            null, OperationOutcome.Unknown, null);
        _world.Operations.Add(started);
        started = started with { Read = operation.Read, MinIndex = options.MinIndex, Sender = sender?.Identity };
        var command = operation.IsQuery ? null : Encoded(operation.Input);
        var duplicates = DuplicatesOf(command);
        Book.Begin(started.Number, command);
        if (command is not null) sender?.Identity.Mailbox.Commands.Add(command);
        Operation ended;
        try
        {
            var result = await (sender?.Ask(operation.Input, reply) ?? Call(operation, options));
            ended = started with { Outcome = OperationOutcome.Done, Output = result.Value, Index = result.Index };
            if (!MayBeOfAnotherHistory(started)) _highestIndex = LogIndex.Max(_highestIndex, result.Index);
        }
        catch (RaftException refused)
        {
            operation.Refusal = refused as RequestRefusedException;
            // The older release lacks inputs of the newer one.
            var type = RepeatedKeys.CommandOf(operation.Input).GetType();
            var ofNext = $"the type \"{TypeNames.Of(type)}\" is not registered";
            var isOfNext = _world.HasNextRelease && refused.Message.Contains(ofNext, StringComparison.Ordinal);
            if (!isOfNext && refused.Message.Contains(PayloadTypes.HowToRegister("it"), StringComparison.Ordinal))
                _world.FailForType($"Client {Number} and {operation.Input}: {refused.Message}");
            // The outcome is unknown if only the result was lost, or if the network duplicated the request, which
            // Akka.Remote never does.
            var isDefinite = refused.Outcome == RaftOutcome.NotApplied && DuplicatesOf(command) == duplicates;
            // A forced recovery may have lost the record of a failure, and kept the command.
            var failedAt = (refused as CommandFailedException)?.Index;
            isDefinite &= failedAt is null || !MayBeOfAnotherHistory(started);
            var outcome = isDefinite ? OperationOutcome.NotDone : OperationOutcome.Unknown;
            ended = started with
            {
                Outcome = outcome,
                Error = refused.Message,
                IsRejected = refused is CommandRejectedException or QueryFailedException or CommandFailedException,
                FailedAt = isDefinite ? failedAt : null,
            };
        }
        catch (Exception broken)
        {
            ended = started with { Outcome = OperationOutcome.Unknown, Error = broken.ToString() };
            _world.Fail(
                "client", $"client {Number} threw {broken.GetType().Name} for {operation.Input}: {broken.Message}");
        }

        ended = ended with { Returned = _world.Now };
        _world.Operations[ended.Number - 1] = ended;
        operation.Result = ended;
        Check(ended);
    }

    void Check(Operation ended)
    {
        var history = _world.History;
        var isOfAnother = MayBeOfAnotherHistory(ended);
        _world.Counters.Count(ended.Outcome);
        Book.Add(ended, isOfAnother);
        if (!isOfAnother || ended.Outcome != OperationOutcome.Done)
        {
            foreach (var invariant in history.Invariants) invariant.OnEnded(ended, history.View);
        }
        else if (!ended.IsLocal && !_world.Lineage.Explains(ended, history))
        {
            history.View.Report("Clients Are Told The Truth", $"operation {ended.Number} of client {Number} "
                + $"({ended.Input}) got index {ended.Index}, and no history since it was sent has it there");
        }
    }

    /// <summary>Whether the operation may have run before a recovery, or on a node that one left behind.</summary>
    bool MayBeOfAnotherHistory(Operation operation) => Book.IsOfEarlierHistory(operation.Number)
        || (operation.IsLocal && (_world.LeftBehindUntil >= operation.Invoked
            || _world.Nodes.Any(node => node.IsLeftBehind && node.Host is not null)));

    int DuplicatesOf(Payload? command) => command is null ? 0 : Book.SentOf(command).Duplicated;

    Task<RaftResult<object?>> Call(SimulatedOperation operation, ReadOptions options)
    {
        if (Node is not { LocalCalls: { } local } node || !node.Knows(RepeatedKeys.CommandOf(operation.Input)))
            return On(Client);
        _world.Counters.LocalOperations++;
        return local.Start(On);

        Task<RaftResult<object?>> On(RaftClient client) => operation.IsQuery
            ? client.QueryDetailed<object?>(operation.Input, options, operation.Timeout)
            : client.ProposeDetailed<object?>(operation.Input, operation.Timeout);
    }

    /// <summary>The payload by which <c>ClientBook</c> counts a command; null if it cannot be encoded.</summary>
    Payload? Encoded(object input)
    {
        try
        {
            var codec = PayloadCodec.Get(Host.System!);
            var command = RepeatedKeys.CommandOf(input);
            codec.Admit([command.GetType()]);
            var json = codec.Encode(command, Formats.Newest);
            var sent = input is IdempotentCommand keyed ? keyed.Wrap(json) : json;
            Book.CountAs(PayloadReference.To(sent), sent);
            return sent;
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;
        }
    }
}
