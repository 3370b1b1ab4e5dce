namespace AkkaRaft.Analyzers.Flow;

/// <summary>Reads the versions that decide whether a handler of a transactional machine runs on the leader.</summary>
internal static class Switching
{
    /// <summary>The version from which the machine is transactional; null if it is not a transactional one.</summary>
    public static int? VersionOf(INamedTypeSymbol machine, SourceCode code)
    {
        if (!machine.Inherits(Library.TransactionalMachine)) return null;
        var versions =
            from type in machine.Supertypes().OfType<INamedTypeSymbol>().Where(code.Declares)
            from call in code.OperationsOf(type).OfType<IInvocationOperation>()
            where call.TargetMethod.MethodKind == MethodKind.Constructor && !code.Declares(call.TargetMethod)
            select Since(call, machine, code);
        return versions.Append(1).Max();
    }

    /// <summary>
    /// The version that the call names: 1 without one, and <c>int.MaxValue</c> if it is not a constant. In that case a
    /// handler with a computed version counts as transactional, and any other as deterministic.
    /// </summary>
    public static int Since(IInvocationOperation call, INamedTypeSymbol machine, SourceCode code)
    {
        var since = call.Arguments.FirstOrDefault(argument => call.TargetMethod.Name == "Version"
            ? argument.Parameter?.Ordinal == 0
            : argument.Parameter?.Name == "since");
        if (since is null) return 1;

        // A shared base class gets the version from each subclass, and those of other subclasses do not count.
        bool IsRelated(IOperation value) => value.Owner()?.ContainingType is not { } type || !type.IsMachine()
            || type.Inherits(machine.FullName()) || machine.Inherits(type.FullName());
        var values = Graph.Reachable([since.Value], value =>
            !value.ConstantValue.HasValue && value.Variable() is { } variable
                ? code.ValuesOf(variable).Where(IsRelated)
                : []);
        return values.Max(value => value.ConstantValue.Value as int?) ?? int.MaxValue;
    }
}
