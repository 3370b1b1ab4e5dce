using AkkaRaft.Analyzers.Checks;

namespace AkkaRaft.Analyzers.Flow;

/// <summary>Finds all operations of the project that one handler depends on.</summary>
internal sealed class HandlerWalk(SourceCode code, Logging logging, Handler handler)
{
    readonly HashSet<ISymbol> _methods = new(SymbolEqualityComparer.Default);

    public IEnumerable<Site> Sites()
    {
        // An asynchronous query or command is one mistake, and is reported where it is registered.
        var starts = handler.Targets.Where(target => handler.Kind == HandlerKind.Message || !target.IsAsync)
            .SelectMany(target => Enter(target, Reach.Direct));
        return Graph.Reachable(starts, body => SitesIn(body).SelectMany(Next)).ToList().SelectMany(SitesIn);
    }

    IEnumerable<Site> SitesIn((IOperation Root, Reach Reach) body) =>
        Graph.Reachable([body.Root], parent => parent.ChildOperations.Where(child => child is not INameOfOperation))
            .Select(operation => new Site(handler, operation, body.Reach, _methods));

    IEnumerable<(IOperation, Reach)> Next(Site site)
    {
        var operation = site.Operation;
        var callees = SourceCode.CalleesOf(operation).Where(code.Declares)
            .Where(callee => handler.Kind == HandlerKind.Message || !callee.IsAsync).ToList();
        var next = callees.Count == 0 || Logging.IsInLogCall(operation)
            ? []
            : callees.SelectMany(callee => Enter(callee, site.Reach, IsVirtual(operation)));

        if (operation.Variable() is not { } variable || operation.IsOnlyWritten()) return next;
        if (!site.Outlives(operation) && !(operation.Receiver() is IInstanceReferenceOperation self
            && site.Outlives(self))) return next;
        if (operation.Type?.TypeKind == TypeKind.Delegate)
            return next.Concat(code.TargetsOf(operation).SelectMany(target => Enter(target, site.Reach)));

        // A variable of a forbidden type is reported where it is used.
        if (handler.Kind != HandlerKind.Command || ForbiddenApis.Covers(operation.Type)
            || logging.IsOnlyLogged(operation)) return next;
        return next.Concat(code.ValuesOf(variable).Where(value => Initializes(value, variable))
            .Select(value => (value, Reach.Setup)));
    }

    IEnumerable<(IOperation, Reach)> Enter(IMethodSymbol method, Reach reach, bool isVirtual = true)
    {
        var targets = Graph.Reachable([method], target => isVirtual ? code.OverridesOf(target) : []).ToList();
        // The only implementation of an abstract method is as certain as a direct call.
        var isOnly = targets.Count(code.HasBody) <= 1;
        return targets.SelectMany(target => BodiesOf(target, reach)
            .Select(body => (body, reach == Reach.Direct && !isOnly ? Reach.Virtual : reach)));
    }

    IEnumerable<IOperation> BodiesOf(IMethodSymbol method, Reach reach)
    {
        if (reach != Reach.Setup) _methods.Add(method.PartialImplementationPart ?? method.OriginalDefinition);
        if (method.MethodKind != MethodKind.Constructor) return code.BodiesOf(method);

        // The base call of an implicit or primary constructor may have no operation.
        var type = method.ContainingType;
        var inherited = code.HasBody(method) ? null
            : type.BaseType?.InstanceConstructors.FirstOrDefault(constructor => constructor.Parameters.IsEmpty);
        return type.GetMembers().Where(member => member is not IMethodSymbol && !member.IsStatic)
            .Append(method).SelectMany(code.BodiesOf)
            .Concat(inherited is null || !code.Declares(inherited) ? [] : BodiesOf(inherited, reach));
    }

    static bool IsVirtual(IOperation operation) => operation.Receiver()?.Syntax is not BaseExpressionSyntax;

    static bool Initializes(IOperation value, ISymbol variable) => value is not ILoopOperation && variable switch
    {
        ILocalSymbol => value.Owner().Is(variable.ContainingSymbol),
        IParameterSymbol => true,
        _ => value.Owner() is not IMethodSymbol owner
            || owner.MethodKind is MethodKind.Constructor or MethodKind.StaticConstructor || owner.Name == "PreStart",
    };
}
