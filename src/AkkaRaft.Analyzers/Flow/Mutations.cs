namespace AkkaRaft.Analyzers.Flow;

/// <summary>A change of an object or a variable.</summary>
/// <param name="Subject">The code that a diagnostic quotes.</param>
/// <param name="Object">The expression whose object is changed; null if <c>Subject</c> is a plain variable.</param>
internal sealed record Mutation(IOperation Subject, IOperation? Object);

/// <summary>Finds what an operation changes, other than tables, and where the changed object comes from.</summary>
internal sealed class Mutations(SourceCode code)
{
    static readonly string[] ChangingVerbs =
    [
        "Add", "TryAdd", "GetOrAdd", "Insert", "Remove", "TryRemove", "TryUpdate", "Clear", "Push", "Pop", "TryPop",
        "Enqueue", "Dequeue", "TryDequeue", "Sort", "Reverse", "Set", "UnionWith", "ExceptWith", "IntersectWith",
        "SymmetricExceptWith", "Append", "Replace",
    ];

    static readonly HashSet<string> ElementGetters =
    [
        "First", "FirstOrDefault", "Last", "LastOrDefault", "Single", "SingleOrDefault", "ElementAt", "MinBy", "MaxBy",
        "Find", "Peek", "GetValueOrDefault", "TryGetValue",
    ];

    readonly Dictionary<ISymbol, bool> _changed = new(SymbolEqualityComparer.Default);
    readonly Dictionary<ISymbol, IReadOnlyList<IOperation>> _returned = new(SymbolEqualityComparer.Default);

    public static bool ChangesCollection(IInvocationOperation call)
    {
        var type = call.TargetMethod.ContainingType;
        var isMutable = type.IsIn("System.Collections.Immutable")
            ? type.Name == "Builder"
            : type.IsIn("System.Collections") || type.FullName() == "System.Text.StringBuilder";
        var name = call.TargetMethod.Name;
        return isMutable && name != "SetEquals"
            && ChangingVerbs.Any(verb => name.StartsWith(verb, StringComparison.Ordinal));
    }

    public IEnumerable<Mutation> Of(IOperation operation)
    {
        if (operation.WrittenTable() is not null) yield break;
        var receiver = operation.Receiver();
        if (operation is IInvocationOperation call)
        {
            if (receiver is not null && (ChangesCollection(call) || ChangesReceiver(call.TargetMethod)))
                yield return new Mutation(receiver, receiver);
            foreach (var argument in call.Arguments)
            {
                if (argument.Parameter is { } parameter && Changes(call.TargetMethod, parameter.OriginalDefinition))
                    yield return new Mutation(argument.Value, argument.Value);
            }
        }
        else if (operation.IsWritten() && (receiver is not null || operation.Variable() is not null))
        {
            var setter = (operation as IPropertyReferenceOperation)?.Property.SetMethod;
            if (setter is null || !code.HasBody(setter) || ChangesReceiver(setter))
                yield return new Mutation(operation, receiver);
        }
    }

    /// <summary>
    /// Whether the method mutates the object that it is called on. False for the state machine's own methods, whose
    /// mutations are reported where they are made.
    /// </summary>
    public bool ChangesReceiver(IMethodSymbol method) =>
        method.MethodKind != MethodKind.Constructor && !method.ContainingType.IsMachine()
        && Changes(method, method.OriginalDefinition);

    /// <summary>
    /// The expression, and those that yield the same object or one that contains it. The search stops at a table.
    /// </summary>
    public IEnumerable<IOperation> OriginsOf(IOperation expression) =>
        Graph.Reachable([(Value: expression, IsPart: false)], step => Back(step.Value, step.IsPart))
            .Select(step => step.Value);

    IEnumerable<(IOperation, bool)> Back(IOperation value, bool isPart)
    {
        if (value.Type.IsTableOrCell()) return [];
        var receiver = value.Receiver();
        if (GetterOf(value) is { } getter && code.HasBody(getter))
        {
            return ReturnedBy(getter).Select(origin => IsThis(origin) && receiver is not null ? receiver : origin)
                .Select(origin => (origin, true));
        }

        return value switch
        {
            ILocalReferenceOperation local => code.ValuesOf(local.Local).Select(assigned => (assigned, isPart)),
            IConversionOperation { OperatorMethod: null } conversion => [(conversion.Operand, isPart)],
            IAssignmentOperation assignment => [(assignment.Value, isPart)],
            IForEachLoopOperation loop => [(loop.Collection, true)],
            IConditionalAccessOperation access => [(access.WhenNotNull, isPart)],
            IConditionalAccessInstanceOperation => value.Ancestors().OfType<IConditionalAccessOperation>()
                .Where(access => !access.Operation.DescendantsAndSelf().Contains(value)).Take(1)
                .Select(access => (access.Operation, isPart)),
            IInvocationOperation call when !SharesElements(call, isPart) => [],
            _ when receiver is not null => [(receiver, true)],
            _ => value.Alternatives().Select(alternative => (alternative, isPart)),
        };
    }

    // ToList() makes a new list of the same elements: a change of the list is local, a change of an element is not.
    bool SharesElements(IInvocationOperation call, bool isPart) =>
        ElementGetters.Contains(call.TargetMethod.Name)
        || isPart && (call.TargetMethod.ContainingType.IsTableOrCell()
            || call.TargetMethod.ContainingType.IsIn("System.Linq") && !MakesElements(call));

    // Select(row => row.Value) yields parts of its source, and any other Select is assumed to make new objects.
    bool MakesElements(IInvocationOperation call) => call.TargetMethod.Name == "Select"
        && !code.TargetsOf(call.Arguments.Last().Value).Any(selector => code.ReturnsOf(selector).Any(result =>
            result.Unconverted() is IMemberReferenceOperation part && !code.HasBody(GetterOf(part))
            && part.Receiver().Variable().Is(selector.Parameters[0])));

    static IMethodSymbol? GetterOf(IOperation value) =>
        (value as IInvocationOperation)?.TargetMethod ?? (value as IPropertyReferenceOperation)?.Property.GetMethod;

    // Whether the method mutates the subject: one of its parameters, or `this` if the subject is the method itself.
    bool Changes(IMethodSymbol method, ISymbol subject) => code.Declares(method) && Once(_changed, subject, false, () =>
        code.BodiesOf(method).SelectMany(body => body.Descendants()).SelectMany(Of)
            .SelectMany(mutation => mutation.Object is null ? [] : OriginsOf(mutation.Object))
            .Any(origin => subject is IParameterSymbol { Type.IsValueType: var isCopy }
                ? !isCopy && origin.Variable().Is(subject)
                : IsThis(origin)));

    // The origins of the method's result that its caller can see: tables, `this` and static variables.
    IReadOnlyList<IOperation> ReturnedBy(IMethodSymbol method) => Once(_returned, method.OriginalDefinition, [], () =>
    [
        .. code.ReturnsOf(method).SelectMany(OriginsOf)
            .Where(origin => origin.Type.IsTableOrCell() || IsThis(origin) || origin.Variable()?.IsStatic == true),
    ]);

    static bool IsThis(IOperation operation) =>
        operation is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance }
        || operation.Variable()?.IsPrimaryConstructorParameter() == true;

    // Memoizes an answer. A recursive call gets the provisional result, which ends the recursion.
    static T Once<T>(Dictionary<ISymbol, T> answers, ISymbol key, T provisional, Func<T> compute)
    {
        if (answers.TryGetValue(key, out var known)) return known;
        answers[key] = provisional;
        return answers[key] = compute();
    }
}
