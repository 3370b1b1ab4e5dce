using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>The command handlers or the query handlers of a state machine, by exact message type.</summary>
internal sealed class MachineHandlers(string kind)
{
    readonly Dictionary<Type, Handler> _handlers = [];
    readonly List<Type> _types = [];
    readonly List<Type> _resultTypes = [];
    readonly HashSet<Type> _retired = [];

    /// <summary>The message types, in the order of registration.</summary>
    public IReadOnlyList<Type> Types => _types;

    public IReadOnlyList<Type> ResultTypes => _resultTypes;

    /// <summary>Types that may occur in stored entries, but that clients may no longer send.</summary>
    public IReadOnlySet<Type> Retired => _retired;

    /// <summary>The types whose handlers run on a frozen view.</summary>
    public HashSet<Type> LongTypes { get; } = [];

    /// <summary>For each type without a handler in version 1, the first version that has one.</summary>
    public IReadOnlyDictionary<Type, int> Since =>
        Versions.GroupBy(one => one.Type, one => one.Since).Where(versions => versions.Min() > 1)
        .ToDictionary(versions => versions.Key, versions => versions.Min());

    /// <summary>The type and the first version of each handler.</summary>
    public IEnumerable<(Type Type, int Since)> Versions
    {
        get
        {
            foreach (var type in _types)
            {
                for (var handler = _handlers[type]; handler is not null; handler = handler.Older)
                    yield return (type, handler.Since);
            }
        }
    }

    public void Add(Type type, Type? resultType, Delegate handler, Func<object, object?> call, int since = 1,
        bool isLong = false)
    {
        // The cases of an F# union share its handler.
        var cases = IsOfFSharp(type) ? Serialization.DerivedTypes.Of(type) : [];
        foreach (var one in cases) Add(one, resultType, handler, call, since, isLong);
        if (type.IsAbstract && cases.Count > 0) return;
        if (type.IsAbstract || type.IsInterface || type == typeof(object))
            throw new ArgumentException(
                $"{type} cannot be registered as a {kind}: handlers are found by the exact type of the object, and no "
                + "object is exactly this. Register each concrete type.");
        if (IsAsync(handler, resultType))
            throw new ArgumentException(
                $"The handler of {kind} {type} is asynchronous. A handler must end within its own turn, or the order "
                + "of the log is lost. Make it synchronous.");
        if (since < 1) throw new ArgumentOutOfRangeException(nameof(since), since, "Versions begin with 1.");

        if (TypedResults.Of(type, isCommand: kind == "command") is { } declared)
        {
            call = Returning(declared, type, resultType ?? handler.Method.ReturnType, call);
            if (!_resultTypes.Contains(declared) && declared != typeof(object)) _resultTypes.Add(declared);
        }

        if (!_handlers.TryGetValue(type, out var known)) _types.Add(type);
        _handlers[type] = Insert(known, type, since, call);
        if (known is not null && isLong != LongTypes.Contains(type))
            throw new ArgumentException($"The query {type} is registered with both Query and LongQuery. Use the same "
                + "method for all its versions.");
        if (isLong) LongTypes.Add(type);
        // Rows of a table are sent as a list.
        if (resultType is { IsGenericType: true } && resultType.GetGenericTypeDefinition() is var open
            && (open == typeof(TableRange<,>) || open == typeof(Table<,>) || open == typeof(TrackedTable<,>)
                || open == typeof(TableIndex<,>) || open == typeof(UniqueIndex<,>)))
            resultType = typeof(List<>).MakeGenericType(
                typeof(KeyValuePair<,>).MakeGenericType(resultType.GenericTypeArguments));
        if (resultType is not null && !_resultTypes.Contains(resultType)) _resultTypes.Add(resultType);
    }

    /// <summary>Forbids clients to send the type. Its handler stays for stored entries.</summary>
    public void Retire(Type type)
    {
        if (!_handlers.ContainsKey(type))
            throw new ArgumentException($"The {kind} {type} is retired and has no handler, which entries in the log "
                + "may still need. Register it first.");
        _retired.Add(type);
    }

    /// <summary>The newest handler that exists in this version of the state machine; null if there is none.</summary>
    public Func<object, object?>? Find(object message, int version = int.MaxValue)
    {
        var handler = _handlers.GetValueOrDefault(message.GetType());
        while (handler is not null && handler.Since > version) handler = handler.Older;
        return handler?.Call;
    }

    // Checks a handler against its message's declared result type, and converts numbers to it. A lambda that was
    // registered without a result type returns object.
    Func<object, object?> Returning(Type declared, Type type, Type returned, Func<object, object?> call)
    {
        var isNumber = TypedResults.IsNumber(declared);
        if (returned == typeof(void)
            || !(declared.IsAssignableFrom(returned) || returned.IsAssignableFrom(declared)
                || (isNumber && TypedResults.IsNumber(returned))))
            throw new ArgumentException($"The {kind} {type} declares a result of type {declared}, and its handler "
                + $"returns {(returned == typeof(void) ? "nothing" : returned)}. Make the two the same.");
        return !isNumber ? call : message => call(message) is var result && declared.IsInstanceOfType(result)
            ? result
            : TypedResults.Widened(result, declared) ?? result;
    }

    static bool IsOfFSharp(Type type) => type.CustomAttributes.Any(
        attribute => attribute.AttributeType.FullName == "Microsoft.FSharp.Core.CompilationMappingAttribute");

    Handler Insert(Handler? known, Type type, int since, Func<object, object?> call)
    {
        if (known is null || known.Since < since) return new Handler(since, call, known);
        if (known.Since == since)
        {
            throw new ArgumentException(since == 1
                ? $"The {kind} {type} is registered twice. Each type has one handler; keep one of the two."
                : $"The {kind} {type} is registered twice since version {since}. Keep one of the two.");
        }

        return known with { Older = Insert(known.Older, type, since, call) };
    }

    static bool IsAsync(Delegate handler, Type? resultType) =>
        handler.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false)
        || typeof(Task).IsAssignableFrom(resultType)
        || resultType == typeof(ValueTask)
        || (resultType is { IsGenericType: true } && resultType.GetGenericTypeDefinition() == typeof(ValueTask<>));

    sealed record Handler(int Since, Func<object, object?> Call, Handler? Older);
}
