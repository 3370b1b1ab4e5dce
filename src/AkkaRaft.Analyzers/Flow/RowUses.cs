namespace AkkaRaft.Analyzers.Flow;

/// <summary>Follows a row through locals, parameters and new objects, to learn whether it may reach a table.</summary>
internal sealed class RowUses(SourceCode code, Mutations mutations)
{
    readonly RowAccesses _rows = new(code, mutations);

    /// <summary>Whether one of these uses of a value, or a use that they lead to, may store it in the table.</summary>
    public bool MayBeStored(IEnumerable<IOperation> uses, Site site, IOperation table) =>
        Graph.Reachable(uses, use => NextUses(use, site) ?? []).Any(use => MayStore(use, site, table));

    bool MayStore(IOperation use, Site site, IOperation table)
    {
        // Any use of the whole value that cannot be followed may store it.
        var isFollowed = NextUses(use, site) is not null;
        if (!isFollowed && PassesOn(use, site)) return true;

        var user = UserOf(use);
        if (user.Receiver() == use && HandsOutRow(user, table)) return true;

        // A part of the value counts only in a write to that table.
        return IsInWrite(use, table);
    }

    // Where the value goes next: into a new object, a local, a parameter or a caller. Null if it goes elsewhere.
    IEnumerable<IOperation>? NextUses(IOperation use, Site site) => UserOf(use) switch
    {
        IReturnOperation when CallsOf(use.Owner(), site) is { Count: > 0 } calls => calls,

        // A branch of a switch expression or of ?: gives its value to the whole expression.
        ISwitchExpressionArmOperation { Parent: { } choice } => [choice],
        IConditionalOperation { Type: not null } choice => [choice],

        // A new object contains the value: new Pair(row), new Pair { Row = row }, new { row }, or row with { ... }.
        IArgumentOperation { Parent: IObjectCreationOperation creation } when creation.Type!.IsRecord => [creation],
        ISimpleAssignmentOperation { Parent: IObjectOrCollectionInitializerOperation { Parent: { } created } } =>
            [created],
        ISimpleAssignmentOperation { Parent: IAnonymousObjectCreationOperation created } => [created],
        IWithOperation copy => [copy],

        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } => code.UsesOf(local.Symbol),
        IArgumentOperation { Parent: IInvocationOperation call, Parameter: { } parameter }
            when HasOneKnownBody(call.TargetMethod) => code.UsesOf(parameter.OriginalDefinition),
        _ => null,
    };

    bool HasOneKnownBody(IMethodSymbol method) =>
        code.HasBody(method) && code.OverridesOf(method).Count == 0 && !method.IsPartialDefinition;

    List<IInvocationOperation> CallsOf(ISymbol? method, Site site) =>
    [
        .. code.OperationsOf(site).OfType<IInvocationOperation>()
            .Where(call => call.TargetMethod.OriginalDefinition.Is(method)),
    ];

    // Whether the whole value goes to other code, which may write it to a table.
    static bool PassesOn(IOperation use, Site site) => UserOf(use) switch
    {
        // What the handler itself returns is the command's result.
        IReturnOperation => !site.Handler.Targets.Any(target => target.OriginalDefinition.Is(use.Owner())),
        IIsPatternOperation or IBinaryOperation or IConditionalAccessOperation
            or IExpressionStatementOperation => false,
        IArgumentOperation { Parent: IInvocationOperation call } when call.TargetMethod.Emits() => false,
        _ when Logging.IsInLogCall(use) => false,
        var user => user.Receiver() != use,
    };

    // For example row.SaveTo(table), rows.ForEach(Save), or pair.Value.
    bool HandsOutRow(IOperation access, IOperation table)
    {
        if (access is not IInvocationOperation call) return MentionsRow(access.Type, table);
        if (_rows.CallsWriter(call, table)) return true;

        var callbacks = call.Arguments.Select(argument => argument.Value).OfType<IDelegateCreationOperation>();
        return callbacks.Any(callback => MentionsRow(callback.Type, table));
    }

    static bool MentionsRow(ITypeSymbol? type, IOperation table) => type switch
    {
        _ when type.Is(table.Type.RowType()) => true,
        IArrayTypeSymbol array => MentionsRow(array.ElementType, table),
        INamedTypeSymbol named => named.TypeArguments.Any(argument => MentionsRow(argument, table)),
        _ => false,
    };

    // Whether the use, or a local that is computed from it, is inside a write to the table.
    bool IsInWrite(IOperation use, IOperation table) =>
        Graph.Reachable([use], UsesOfLocalsComputedFrom).SelectMany(part => part.Ancestors())
            .Select(around => around is IAssignmentOperation assignment ? assignment.Target : around)
            .Any(operation => _rows.Writes(operation, table));

    IEnumerable<IOperation> UsesOfLocalsComputedFrom(IOperation part) =>
        part.Ancestors().Prepend(part).Select(value => value.AssignedLocal()).OfType<ILocalSymbol>()
            .SelectMany(code.UsesOf);

    // The operation that consumes the value.
    static IOperation UserOf(IOperation use) => use.Ancestors().First(ancestor => ancestor is not IConversionOperation);
}
