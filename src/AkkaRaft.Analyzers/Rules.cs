namespace AkkaRaft.Analyzers;

/// <summary>
/// The diagnostics (docs/analyzer.md). In most messages, {0} is the code, {1} its handler, and {2} says which handlers
/// must be deterministic. A variant is the same rule with a message, and perhaps a severity, of its own.
/// </summary>
internal static class Rules
{
    public static readonly DiagnosticDescriptor Clock = Error(
        "AKR001", "A command handler reads the local clock or time zone",
        "'{0}' in {1} depends on the local clock or time zone, so replicas diverge. Use Entry.Time or "
        + "Entry.GroupClock, in UTC. {2}");

    public static readonly DiagnosticDescriptor ClockInSelector = Variant(Clock,
        "'{0}' in {1} depends on the local clock or time zone, but a row's key is computed only when the row is "
        + "written. Select the time itself, and compare it with the clock in the handler.");

    public static readonly DiagnosticDescriptor Randomness = Error(
        "AKR002", "A command handler uses local randomness",
        "'{0}' in {1} gives each replica different values. Use Entry.Random or Entry.NewGuid(); generate a secret in "
        + "the caller and send it in the command. {2}");

    public static readonly DiagnosticDescriptor InputOutput = Error(
        "AKR003", "A command handler does I/O or reads the environment",
        "'{0}' in {1} reaches outside the state machine, on every replica and again at each replay. Send inputs in "
        + "the command, and let the caller act on the result.");

    public static readonly DiagnosticDescriptor RemoteCall = Variant(InputOutput,
        "'{0}' in {1} reaches outside the state machine, on every replica and again at each replay. Send inputs in "
        + "the command, and use an outbox for side effects.");

    public static readonly DiagnosticDescriptor Setting = Variant(InputOutput,
        "'{0}' in {1} reads a setting, which can differ between replicas and at a replay. Send the value in the "
        + "command, or keep it in a cell. {2}");

    public static readonly DiagnosticDescriptor SideEffect = Variant(InputOutput,
        "'{0}' in {1} can have a side effect, but a handler may run more than once, or without being committed. Send "
        + "a message to an outbox, or make the call before you propose the command.");

    public static readonly DiagnosticDescriptor Concurrency = Error(
        "AKR004", "A handler is asynchronous or uses threads",
        "'{0}' in {1} is asynchronous or uses threads. A handler must finish its work synchronously; do "
        + "asynchronous work in the caller. In a transactional machine, call ResultNow() if the code never waits.");

    public static readonly DiagnosticDescriptor HashOrder = Warning(
        "AKR005", "A command handler depends on the order of a hash collection",
        "The order of '{0}' can differ between replicas, and {1} depends on it. Sort it by a unique key first, or "
        + "use a table or a sorted collection. {2}");

    public static readonly DiagnosticDescriptor HashCode = Error(
        "AKR006", "A command handler uses a hash code that differs between processes",
        "'{0}' in {1} differs between processes, so replicas diverge. Use a stable hash function, such as XxHash3 or "
        + "SHA256. {2}");

    public static readonly DiagnosticDescriptor Culture = Warning(
        "AKR007", "A command handler depends on the current culture",
        "'{0}' in {1} depends on the current culture, which can differ between replicas. Use the invariant culture "
        + "or an ordinal comparison. {2}");

    public static readonly DiagnosticDescriptor StateReturned = Warning(
        "AKR008", "A command handler returns its state by accident",
        "An assignment has a value, so {1} sends all of '{0}' to the caller. Put the assignment in braces, or declare "
        + "the result type if that is intended.");

    public static readonly DiagnosticDescriptor StateOutsideTables = Error(
        "AKR009", "A table machine keeps state outside its tables",
        "'{0}' is changed by {1}, but snapshots and rollback cover only tables and cells. Keep it in a table or a "
        + "cell.");

    public static readonly DiagnosticDescriptor ChangeNotStored = Error(
        "AKR010", "A value from a table or cell is changed and not written back",
        "'{0}' is changed in place by {1}, but a value from a table or cell is stored only when it is written back, so "
        + "the command fails. Assign the value back, or declare a tracked table, which stores such changes: "
        + "Table(name, (Row row) => row.Id). For a scratch copy, read it through AsNoTracking().");

    public static readonly DiagnosticDescriptor CopyNotStored = Variant(ChangeNotStored,
        "'{0}' is a changed copy of a row, and {1} never writes that table. Write the copy back. If it is only a "
        + "message or a result, give it a type of its own.", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor WriteOutsideCommand = Error(
        "AKR011", "A query or OnMessage writes to a table or cell",
        "'{0}' is written by {1}, which throws at run time because it runs on one replica only. Propose a command "
        + "instead.");

    public static readonly DiagnosticDescriptor ResultType = Error(
        "AKR012", "The result type differs from the one that the command or query declares",
        "'{0}' declares the result type '{1}', but {2}. Use the declared type, or change the declaration.");

    public static readonly DiagnosticDescriptor LostUpdate = Warning(
        "AKR013", "Two copies of what may be one row are written back",
        "'{0}' in {1} overwrites the preceding update of that table if both keys are equal, because its row was read "
        + "before that update. Reject equal keys, or read each row after the other has been written.");

    public static readonly DiagnosticDescriptor OverwrittenUpdate = Variant(LostUpdate,
        "'{0}' in {1} overwrites the preceding update of the same row, because the row was read before that update. "
        + "Read the row once, or read it again after the update.", DiagnosticSeverity.Error);

    public static readonly DiagnosticDescriptor LocalCache = Error(
        "AKR014", "A handler depends on a cache that is local to one node",
        "'{0}' in {1} is a cache, or is filled by a query or OnMessage, so its content differs between replicas. Read "
        + "the replicated state instead, or send the value in the command.");

    public static readonly DiagnosticDescriptor CachedRows = Variant(LocalCache,
        "'{0}' in {1} caches data from a table or cell on one node. It becomes stale after a rollback, or when "
        + "another node leads. Read the table or cell each time.");

    public static readonly DiagnosticDescriptor VersionStep = Error(
        "AKR015", "A transactional machine has a Version step, or a handler for one version",
        "The handlers of a transactional machine run only after all its steps. Write Migration({0}, step) instead of "
        + "Version({0}, step). A group that has run the step does not run it again.");

    public static readonly DiagnosticDescriptor VersionedHandler = Variant(VersionStep,
        "The handlers of a transactional machine run only after all its steps. Remove 'since: {0}', and delete the "
        + "type's older handler, if it has one. If version {0} has a step, declare it with Migration({0}, step).");

    public static readonly DiagnosticDescriptor HandlerAfterSwitch = Variant(VersionStep,
        "The handlers of a transactional machine run only after all its steps. Write 'since: {1}' instead of "
        + "'since: {0}'. Of the type's older handlers, keep those before version {1}, for a replay.");

    public static readonly DiagnosticDescriptor LazyMember = Error(
        "AKR016", "A stored member goes stale",
        "'{0}' is stored, and only a getter assigns it, so it keeps its first value for good. Compute the value at "
        + "each call, or mark the field [NonSerialized], or a property [field: NonSerialized]. If the value is meant "
        + "to stay, mark it [Stored].");

    public static readonly DiagnosticDescriptor CopiedRow = Variant(LazyMember,
        "'{0}' stores a copy of a {1}, which is the row of another table. A change through it does not reach that "
        + "table. Store the row's key instead, and mark a navigation property [field: NonSerialized]. If a copy is "
        + "intended, mark it [Stored].");

    public static readonly DiagnosticDescriptor BehaviorChange = Error(
        "AKR017", "A handler changes the actor's behavior",
        "'{0}' in {1} does not change how commands and queries are handled. It replaces OnMessage on one node, and is "
        + "neither replicated nor rolled back. Keep the mode in the replicated state, and branch on it.");

    public static readonly DiagnosticDescriptor LocalTime = Warning(
        "AKR018", "A command handler stores a local DateTime",
        "'{0}' in {1} is a local time, which a node in another time zone would read as another time or day. Storing it "
        + "fails, unless the process runs in UTC. Call ToUniversalTime() for an instant, use DateOnly for a day, or "
        + "DateTimeOffset to keep the offset.");

    public static ImmutableArray<DiagnosticDescriptor> All { get; } =
    [
        Clock, Randomness, InputOutput, Concurrency, HashOrder, HashCode, Culture, StateReturned, StateOutsideTables,
        ChangeNotStored, WriteOutsideCommand, ResultType, LostUpdate, LocalCache, VersionStep, LazyMember,
        BehaviorChange, LocalTime,
    ];

    static DiagnosticDescriptor Variant(DiagnosticDescriptor rule, string message,
        DiagnosticSeverity? severity = null) =>
        new(rule.Id, rule.Title, message, rule.Category, severity ?? rule.DefaultSeverity, isEnabledByDefault: true);

    static DiagnosticDescriptor Error(string id, string title, string message) =>
        new(id, title, message, "AkkaRaft", DiagnosticSeverity.Error, isEnabledByDefault: true);

    static DiagnosticDescriptor Warning(string id, string title, string message) =>
        new(id, title, message, "AkkaRaft", DiagnosticSeverity.Warning, isEnabledByDefault: true);
}
