using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>The change feeds, the outboxes and the wait that a state machine's constructor declares.</summary>
internal sealed class ActionDeclarations
{
    readonly Dictionary<string, Type> _feeds = [];
    readonly Dictionary<Type, Action<object, string>?> _outboxes = [];

    public IReadOnlyDictionary<string, Type> Feeds => _feeds;

    public IReadOnlyCollection<Type> Outboxes => _outboxes.Keys;

    public IEnumerable<Type> Types => _feeds.Values.Concat(_outboxes.Keys);

    /// <summary>The whole wait after a restore; null if the machine has none.</summary>
    public RaftRestoreWait? RestoreWait { get; private set; }

    public void AddWait(RaftRestoreWait wait) => RestoreWait = RestoreWait is null ? wait
        : throw new InvalidOperationException("ReportWaitAfterRestore was called twice. Report the longest wait.");

    public void AddFeed(string name, Type type)
    {
        if (!_feeds.TryAdd(RaftSelection.Checked(name), type))
            throw new ArgumentException($"The feed \"{name}\" is declared twice. Give each feed its own name.");
    }

    public void AddOutbox<T>(Action<T, string>? onFailure)
    {
        var type = typeof(T);
        if (Outboxes.FirstOrDefault(other => other.IsAssignableFrom(type) || type.IsAssignableFrom(other)) is { } same)
            throw new ArgumentException($"The outboxes of {same} and {type} take the same messages. Declare one.");
        if (onFailure?.Method.IsDefined(typeof(AsyncStateMachineAttribute), false) == true)
            throw new ArgumentException($"The failure handler of the outbox of {type} is asynchronous. It runs in log "
                + "order like a command handler: make it synchronous.");
        _outboxes.Add(type, onFailure is null ? null : (message, error) => onFailure((T)message, error));
    }

    /// <summary>The declared type of the outbox that accepts this message; null if none does.</summary>
    public Type? OutboxOf(object message) => Outboxes.FirstOrDefault(type => type.IsInstanceOfType(message));

    public Action<object, string>? FailureHandlerOf(object message) =>
        OutboxOf(message) is { } type ? _outboxes[type] : null;
}
