namespace AkkaRaft.Analyzers.Flow;

internal enum HandlerKind
{
    /// <summary>A command handler, an upgrade step, or an outbox's onFailure.</summary>
    Command,
    Query,
    Message,
}

/// <summary>Code that the library calls in a state machine.</summary>
/// <param name="Name">How a diagnostic refers to the handler.</param>
/// <param name="Targets">The methods or lambdas that it may be.</param>
internal sealed record Handler(
    HandlerKind Kind, string Name, INamedTypeSymbol Machine, IReadOnlyList<IMethodSymbol> Targets)
{
    /// <summary>The delegate that is passed to <c>Command</c>, <c>Query</c>, <c>Version</c> or <c>Outbox</c>.</summary>
    public IArgumentOperation? Argument { get; private init; }

    public IInvocationOperation? Registration => Argument?.Parent as IInvocationOperation;

    /// <summary>The type of the command or query.</summary>
    public ITypeSymbol? Message { get; private init; }

    public IReadOnlyList<ITypeSymbol> DeclaredResults =>
        Message?.DeclaredResults(Kind == HandlerKind.Query ? Library.TypedQuery : Library.TypedCommand) ?? [];

    public bool IsLongQuery => Argument?.Parent is IInvocationOperation { TargetMethod.Name: "LongQuery" };

    public bool HasTables { get; } = Machine.Inherits(Library.TableMachine);

    /// <summary>The version from which its machine is transactional; null in a deterministic machine.</summary>
    public int? TransactionalSince { get; private init; }

    /// <summary>Whether it changes the state, and runs only on the leader.</summary>
    public bool IsTransactional { get; private init; }

    /// <summary>Whether a key of any table gives one object. In a step, that holds only for tracked tables.</summary>
    public bool HasIdentityMap => IsTransactional && !IsStep;

    /// <summary>Whether it changes the state, and may run on every replica.</summary>
    public bool IsDeterministic => Kind == HandlerKind.Command && !IsTransactional;

    /// <summary>The last sentence of a diagnostic about code that only a transactional handler may have.</summary>
    public string Advice =>
        IsStep ? "A Version step runs on every replica. A Migration runs only on the leader."
        : TransactionalSince is null ? "The handlers of a TransactionalStateMachine do not have this restriction."
        : "This applies to all handlers that can run before the version in base(since: ...).";

    bool IsStep => Registration?.TargetMethod.Name is "Version" or "Migration";

    public static IEnumerable<Handler> AllIn(SourceCode code)
    {
        // All machines are indexed first: one may pass its handlers to a method of its base class.
        var machines = code.Types.Where(type => type.IsMachine())
            .Select(type => (Type: type, Operations: code.OperationsOf(type))).ToList();
        foreach (var (machine, operations) in machines)
        {
            var since = Switching.VersionOf(machine, code);
            foreach (var call in operations.OfType<IInvocationOperation>())
            {
                if (RegisteredBy(call, machine, since, code) is { } handler) yield return handler;
            }

            foreach (var method in machine.GetMembers("OnMessage").OfType<IMethodSymbol>())
            {
                if (!method.IsOverride) continue;
                yield return new(HandlerKind.Message, method.Name, machine, [method]) { TransactionalSince = since };
            }
        }
    }

    static Handler? RegisteredBy(IInvocationOperation call, INamedTypeSymbol machine, int? since, SourceCode code)
    {
        var method = call.TargetMethod;
        if (method.Name is not ("Command" or "Query" or "LongQuery" or "Version" or "Migration" or "Outbox")
            || method.ContainingType.FullName()
                is not (Library.Machine or Library.TableMachine or Library.TransactionalMachine)
            || call.Arguments.FirstOrDefault(passed => passed.Parameter?.Type
                is { TypeKind: TypeKind.Delegate } or { SpecialType: SpecialType.System_Delegate }) is not { } argument)
            return null;

        // An outbox message is not a command: onFailure has no result, whatever the message declares.
        var isOutbox = method.Name == "Outbox";
        List<IMethodSymbol> targets = [.. code.TargetsOf(argument.Value.Unconverted())];
        var message = isOutbox ? null
            : method.TypeArguments.FirstOrDefault() ?? targets.FirstOrDefault()?.Parameters.FirstOrDefault()?.Type;
        var name = isOutbox ? "an outbox's onFailure"
            : method.Name is "Version" or "Migration" ? "an upgrade step"
            : message is null or ITypeParameterSymbol ? "a handler"
            : $"the handler of {message.Name}";
        var kind = method.Name is "Query" or "LongQuery" ? HandlerKind.Query : HandlerKind.Command;
        return new Handler(kind, name, machine, targets)
        {
            Argument = argument,
            Message = message,
            TransactionalSince = since,
            // The step that switches a machine still runs on every replica.
            IsTransactional = method.Name == "Version" ? Switching.Since(call, machine, code) > since
                : method.Name == "Migration"
                || (kind == HandlerKind.Command && Switching.Since(call, machine, code) >= since),
        };
    }
}
