using AkkaRaft.Analyzers.Checks;

namespace AkkaRaft.Analyzers.Flow;

/// <summary>
/// Finds all operations of the project that one handler depends on. From the handler's body it follows calls, stored
/// delegates, and the code that initializes the variables which a command handler reads.
/// </summary>
internal sealed class HandlerWalk(SourceCode code, Logging logging, Handler handler)
{
    // The methods that run as part of the handler. All sites share this set, which grows during the walk.
    readonly HashSet<ISymbol> _methods = new(SymbolEqualityComparer.Default);

    public IEnumerable<Site> Sites()
    {
        var starts = handler.Targets.Where(IsFollowed)
            .SelectMany(target => Enter(target, Reach.Direct, mayBeOverridden: true));
        // The walk ends before the first site is returned, because the checks need the complete set of methods.
        var bodies = Graph.Reachable(starts, body => SitesIn(body).SelectMany(BodiesAfter)).ToList();
        return bodies.SelectMany(SitesIn);
    }

    // An asynchronous query or command is one mistake, and is reported where it is registered.
    bool IsFollowed(IMethodSymbol method) => handler.Kind == HandlerKind.Message || !method.IsAsync;

    // The argument of nameof never runs.
    IEnumerable<Site> SitesIn(Body body) =>
        Graph.Reachable([body.Root], parent => parent.ChildOperations.Where(child => child is not INameOfOperation))
            .Select(operation => new Site(handler, operation, body.Reach, _methods));

    IEnumerable<Body> BodiesAfter(Site site) => BodiesCalledBy(site).Concat(BodiesBehindVariable(site));

    IEnumerable<Body> BodiesCalledBy(Site site)
    {
        var operation = site.Operation;
        var callees = SourceCode.CalleesOf(operation).Where(code.Declares).Where(IsFollowed).ToList();
        if (callees.Count == 0 || Logging.IsInLogCall(operation)) return [];

        var isBaseCall = operation.Receiver()?.Syntax is BaseExpressionSyntax;
        return callees.SelectMany(callee => Enter(callee, site.Reach, mayBeOverridden: !isBaseCall));
    }

    // A variable that outlives the handler got its value elsewhere, so the handler depends on that code too.
    IEnumerable<Body> BodiesBehindVariable(Site site)
    {
        var operation = site.Operation;
        if (operation.Variable() is not { } variable || operation.IsOnlyWritten()) return [];
        if (!OutlivesHandler(site)) return [];

        if (operation.Type?.TypeKind == TypeKind.Delegate)
            return code.TargetsOf(operation).SelectMany(target => Enter(target, site.Reach, mayBeOverridden: true));

        if (handler.Kind != HandlerKind.Command) return [];
        // A variable of a forbidden type is reported where it is used.
        if (ForbiddenApis.Covers(operation.Type)) return [];
        if (logging.IsOnlyLogged(operation)) return [];

        return code.ValuesOf(variable).Where(value => Initializes(value, variable))
            .Select(value => new Body(value, Reach.Setup));
    }

    static bool OutlivesHandler(Site site)
    {
        if (site.Outlives(site.Operation)) return true;
        // A member of the state machine lives as long as the machine.
        return site.Operation.Receiver() is IInstanceReferenceOperation self && site.Outlives(self);
    }

    static bool Initializes(IOperation value, ISymbol variable)
    {
        if (value is ILoopOperation) return false;
        return variable switch
        {
            ILocalSymbol => value.Owner().Is(variable.ContainingSymbol),
            IParameterSymbol => true,
            _ => RunsAtStartup(value.Owner()),
        };
    }

    static bool RunsAtStartup(ISymbol? owner) => owner switch
    {
        IMethodSymbol { MethodKind: MethodKind.Constructor or MethodKind.StaticConstructor } => true,
        IMethodSymbol method => method.Name == "PreStart",
        // The initializer of a field or property.
        _ => true,
    };

    // The bodies that a call of the method may run.
    IEnumerable<Body> Enter(IMethodSymbol method, Reach reach, bool mayBeOverridden)
    {
        List<IMethodSymbol> targets = mayBeOverridden ? [.. Graph.Reachable([method], code.OverridesOf)] : [method];
        // The only implementation of an abstract method is as certain as a direct call.
        var isAmbiguous = targets.Count(code.HasBody) > 1;
        var reachOfBodies = reach == Reach.Direct && isAmbiguous ? Reach.Virtual : reach;
        return targets.SelectMany(target => Visit(target, reach)).Select(root => new Body(root, reachOfBodies));
    }

    // Notes that the handler runs the method, and returns the method's code.
    IEnumerable<IOperation> Visit(IMethodSymbol method, Reach reach)
    {
        if (reach != Reach.Setup) _methods.Add(method.PartialImplementationPart ?? method.OriginalDefinition);
        if (method.MethodKind != MethodKind.Constructor) return code.BodiesOf(method);

        // A constructor also runs the initializers of fields and properties.
        var initialized = method.ContainingType.GetMembers()
            .Where(member => member is not IMethodSymbol && !member.IsStatic);
        var roots = initialized.Append(method).SelectMany(code.BodiesOf);
        return ImplicitBaseCallOf(method) is { } inherited ? roots.Concat(Visit(inherited, reach)) : roots;
    }

    // The base call of an implicit or primary constructor may have no operation that the walk could follow.
    IMethodSymbol? ImplicitBaseCallOf(IMethodSymbol constructor)
    {
        if (code.HasBody(constructor)) return null;
        var inherited = constructor.ContainingType.BaseType?.InstanceConstructors
            .FirstOrDefault(candidate => candidate.Parameters.IsEmpty);
        return inherited is not null && code.Declares(inherited) ? inherited : null;
    }

    /// <summary>A method's body or a variable's initial value, and how the handler gets there.</summary>
    readonly record struct Body(IOperation Root, Reach Reach);
}
