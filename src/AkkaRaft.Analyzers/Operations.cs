namespace AkkaRaft.Analyzers;

/// <summary>Extension methods that inspect a single Roslyn operation.</summary>
internal static class Operations
{
    public static IOperation Unconverted(this IOperation operation) =>
        operation is IConversionOperation { OperatorMethod: null } conversion
            ? conversion.Operand.Unconverted()
            : operation;

    public static IEnumerable<IOperation> Ancestors(this IOperation operation)
    {
        for (var next = operation.Parent; next is not null; next = next.Parent) yield return next;
    }

    /// <summary>The statements that precede the operation in the blocks around it.</summary>
    public static IEnumerable<IOperation> EarlierStatements(this IOperation operation) =>
        operation.Ancestors().Prepend(operation).SelectMany(part => part.Parent is IBlockOperation block
            ? block.Operations.TakeWhile(statement => statement != part)
            : []);

    /// <summary>The method, constructor, property or field that the operation uses.</summary>
    public static ISymbol? Member(this IOperation? operation) => operation switch
    {
        IInvocationOperation call => call.TargetMethod,
        IObjectCreationOperation creation => creation.Constructor,
        IMemberReferenceOperation reference => reference.Member,
        _ => null,
    };

    /// <summary>The local, parameter, field or property that the operation names.</summary>
    public static ISymbol? Variable(this IOperation? operation) => operation switch
    {
        ILocalReferenceOperation local => local.Local,
        IParameterReferenceOperation parameter => parameter.Parameter.OriginalDefinition,
        IFieldReferenceOperation field => field.Field.OriginalDefinition,
        IPropertyReferenceOperation { Property.IsIndexer: false } property => property.Property.OriginalDefinition,
        IDeclarationExpressionOperation declaration => declaration.Expression.Variable(),
        _ => null,
    };

    public static ImmutableArray<IArgumentOperation> Arguments(this IOperation operation) => operation switch
    {
        IInvocationOperation call => call.Arguments,
        IObjectCreationOperation creation => creation.Arguments,
        _ => [],
    };

    /// <summary>The expression before the dot, also for an extension method.</summary>
    public static IOperation? Receiver(this IOperation operation) => (operation switch
    {
        IInvocationOperation { TargetMethod.IsExtensionMethod: true, Instance: null } call =>
            call.Arguments.FirstOrDefault(argument => argument.Parameter?.Ordinal == 0)?.Value,
        IInvocationOperation call => call.Instance,
        IMemberReferenceOperation reference => reference.Instance,
        IArrayElementReferenceOperation element => element.ArrayReference,
        _ => null,
    })?.Unconverted();

    public static bool IsWritten(this IOperation operation) => operation.Parent switch
    {
        IAssignmentOperation assignment => assignment.Target == operation,
        IIncrementOrDecrementOperation => true,
        IArgumentOperation argument => argument.Parameter?.RefKind is RefKind.Ref or RefKind.Out,
        ITupleOperation tuple => tuple.IsWritten(),
        _ => false,
    };

    public static bool IsOnlyWritten(this IOperation operation) =>
        operation.Parent is ISimpleAssignmentOperation assignment && assignment.Target == operation;

    /// <summary>Whether a code fix can replace the expression. False for the part after "?.".</summary>
    public static bool StandsAlone(this IOperation operation) =>
        operation.Syntax.GetFirstToken().Parent is not (MemberBindingExpressionSyntax or BracketedArgumentListSyntax);

    /// <summary>The local that receives the operation's value, if any.</summary>
    public static ILocalSymbol? AssignedLocal(this IOperation operation) => operation.Parent switch
    {
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declarator } => declarator.Symbol,
        ISimpleAssignmentOperation { Target: ILocalReferenceOperation target } assignment
            when assignment.Value == operation => target.Local,
        _ => null,
    };

    /// <summary>The expressions that may supply the value: the branches of ?:, ?? and switch.</summary>
    public static IEnumerable<IOperation> Alternatives(this IOperation operation) => operation switch
    {
        IConditionalOperation { WhenFalse: { } other } choice =>
            choice.WhenTrue.Alternatives().Concat(other.Alternatives()),
        ICoalesceOperation choice => choice.Value.Alternatives().Concat(choice.WhenNull.Alternatives()),
        ISwitchExpressionOperation choice => choice.Arms.SelectMany(arm => arm.Value.Alternatives()),
        IConversionOperation { Conversion: { IsIdentity: true } or { IsReference: true, IsImplicit: true } } same =>
            same.Operand.Alternatives(),
        IConversionOperation { Type.SpecialType: SpecialType.System_Object } boxing => boxing.Operand.Alternatives(),
        _ => [operation],
    };

    /// <summary>The lambda, local function or member whose body contains the operation.</summary>
    public static ISymbol? Owner(this IOperation operation) =>
        operation.Ancestors().Select(ancestor => ancestor switch
        {
            IAnonymousFunctionOperation lambda => lambda.Symbol,
            ILocalFunctionOperation function => function.Symbol,
            _ => null,
        }).FirstOrDefault(function => function is not null)
        ?? operation.SemanticModel?.GetEnclosingSymbol(operation.Syntax.SpanStart);
}
