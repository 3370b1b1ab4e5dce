using System.Runtime.InteropServices;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// Records and counts the clients' commands for the invariants. A history is the log between two forced recoveries.
/// </summary>
internal sealed class ClientBook
{
    readonly Dictionary<int, BegunOperation> _begun = [];
    readonly Dictionary<Payload, SentCommands> _commands = [];
    readonly Dictionary<Payload, Payload> _counted = [];
    LogIndex _highest;
    int _history;

    /// <summary>The payload under which a command is counted: nodes may log it in another encoding.</summary>
    public Payload AsCounted(Payload command) => _counted.GetValueOrDefault(command, command);

    public void CountAs(Payload form, Payload command) => _counted.TryAdd(form, command);

    /// <summary>Selects the commands that no operation has sent. They are not counted.</summary>
    public Func<Payload, bool> IsOfApplication { get; set; } = _ => false;

    /// <summary>Records an operation; a query has no command. Equal commands can only be counted.</summary>
    public void Begin(int number, Payload? command)
    {
        _begun.Add(number, new BegunOperation(command, _highest) { History = _history });
        if (command is not null) Of(command).Begun++;
    }

    /// <summary>Resets for a recovery, whose log may reuse known indexes and have refused commands.</summary>
    public void BeginHistory()
    {
        _history++;
        _highest = LogIndex.Zero;
        foreach (var command in _commands.Keys) Of(command).NotDone = 0;
    }

    public bool IsOfEarlierHistory(int number) => _begun.GetValueOrDefault(number).History != _history;

    /// <summary>
    /// Records an operation's end, before the invariants run. An operation that may have run before a recovery, or on a
    /// node left behind, says nothing about this history.
    /// </summary>
    public void Add(Operation operation, bool isOfAnotherHistory = false)
    {
        if (isOfAnotherHistory) return;
        if (operation.Outcome == OperationOutcome.Done) _highest = LogIndex.Max(_highest, operation.Index);
        if (operation is { Outcome: OperationOutcome.NotDone, FailedAt: null }
            && _begun.GetValueOrDefault(operation.Number).Command is { } command) Of(command).NotDone++;
    }

    public bool TryGetBegun(int number, out BegunOperation begun) => _begun.TryGetValue(number, out begun);

    public void AddDuplicate(Payload command) => Of(AsCounted(command)).Duplicated++;

    public SentCommands SentOf(Payload command) => _commands.GetValueOrDefault(AsCounted(command));

    ref SentCommands Of(Payload command) => ref CollectionsMarshal.GetValueRefOrAddDefault(_commands, command, out _);
}

/// <summary>A begun operation. Its reply must not be older than <c>Seen</c>, the highest index then known.</summary>
internal readonly record struct BegunOperation(Payload? Command, LogIndex Seen)
{
    /// <summary>The number of earlier recoveries.</summary>
    public int History { get; init; }
}

/// <summary>Operations with the same command.</summary>
internal record struct SentCommands
{
    public int Begun { get; set; }

    /// <summary>Those that were definitely not applied.</summary>
    public int NotDone { get; set; }

    /// <summary>Messages with it that the network duplicated.</summary>
    public int Duplicated { get; set; }

    /// <summary>How often the command may be committed. Copies within a session count once.</summary>
    public readonly int MayBeCommitted => Duplicated > 0 ? Begun : Begun - NotDone;
}
