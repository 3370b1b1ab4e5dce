using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>Reports declarations that give wrong data later: selectors, steps, and members of stored types.</summary>
internal sealed class DeploymentChecks(SourceCode code, Logging logging, Findings findings)
{
    public void Check(INamedTypeSymbol machine)
    {
        if (!machine.Inherits(Library.TableMachine)) return;
        var calls = code.OperationsOf(machine).OfType<IInvocationOperation>().ToList();
        foreach (var call in calls.Where(call => call.TargetMethod.ContainingType.FullName() == Library.Indexes))
            CheckSelector(call, machine);
        CheckVersions(calls, machine);
        var tables = calls.Where(call => call.TargetMethod is { Name: "Table" or "Cell" } method
            && method.ContainingType.IsMachine()).Select(call => call.Type!).ToList();
        List<ITypeSymbol> tracked =
            [.. tables.Where(table => table.FullName() == Library.TrackedTable).Select(table => table.RowType()!)];
        foreach (var row in tables.Select(table => table.RowType()).OfType<ITypeSymbol>()) CheckMembers(row, tracked);
    }

    static IEnumerable<ITypeSymbol> WithParts(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => WithParts(array.ElementType),
        INamedTypeSymbol named => named.TypeArguments.SelectMany(WithParts).Prepend(type),
        _ => [],
    };

    static IOperation? Passed(IInvocationOperation call, string parameter) =>
        call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == parameter)?.Value;

    static bool IsMutable(IFieldSymbol field) => !field.IsReadOnly;

    // The attribute may be on the field, on its property, or on the constructor's parameter.
    static bool IsMarkedStored(ISymbol member) => member.ContainingType.GetMembers()
        .Concat(member.ContainingType.InstanceConstructors.SelectMany(constructor => constructor.Parameters))
        .Where(other => string.Equals(((other as IFieldSymbol)?.AssociatedSymbol ?? other).Name.TrimStart('_'),
            member.Name.TrimStart('_'), StringComparison.OrdinalIgnoreCase))
        .SelectMany(other => other.GetAttributes())
        .Any(attribute => attribute.AttributeClass.FullName() == Library.Stored);

    void CheckSelector(IInvocationOperation call, INamedTypeSymbol machine)
    {
        if (call.Arguments.FirstOrDefault(one => one.Parameter?.Type.TypeKind == TypeKind.Delegate) is not { } argument)
            return;
        var selector = new Handler(HandlerKind.Command, "a selector", machine,
            [.. code.TargetsOf(argument.Value.Unconverted())]);
        foreach (var site in new HandlerWalk(code, logging, selector).Sites().Where(site => site.Reach != Reach.Setup))
        {
            if (site.Operation.Member() is { } member && ForbiddenApis.Find(member)?.Rule.Equals(Rules.Clock) == true)
                findings.Add(Rules.ClockInSelector, site, certain: !logging.IsOnlyLogged(site.Operation));
        }
    }

    void CheckVersions(List<IInvocationOperation> calls, INamedTypeSymbol machine)
    {
        // A base class in another assembly may pass any version to the library. The start checks that machine.
        if (Switching.VersionOf(machine, code) is not { } since
            || machine.Supertypes().OfType<INamedTypeSymbol>().First(type => !code.Declares(type)).FullName()
                != Library.TransactionalMachine) return;
        foreach (var call in calls.Where(call =>
            call.TargetMethod.ContainingType.FullName() is Library.Machine or Library.TransactionalMachine))
        {
            if (call.TargetMethod.Name == "Version") CheckStep(call, since);
            else if (call.TargetMethod.Name is "Command" or "Query" or "LongQuery"
                && Passed(call, "since") is { ConstantValue.Value: int version } passed && version > since)
                findings.Add(Diagnostic.Create(since == 1 ? Rules.VersionedHandler : Rules.HandlerAfterSwitch,
                    passed.Syntax.GetLocation(), version, since));
        }
    }

    void CheckStep(IInvocationOperation call, int since)
    {
        if (Passed(call, "upgrade") is not { ConstantValue.HasValue: false } step
            || Passed(call, "number") is not { } number
            || (number.ConstantValue.Value is int version ? version <= since : since > 1)) return;
        var fix = new Fix("Declare the step with Migration", $"Migration({number.Syntax}, {step.Syntax})");
        findings.Add(Diagnostic.Create(Rules.VersionStep, call.Syntax.GetLocation(), fix.Properties, number.Syntax));
    }

    void CheckMembers(ITypeSymbol row, List<ITypeSymbol> tracked)
    {
        var seen = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        var open = new Queue<ITypeSymbol>(WithParts(row));
        while (open.Count > 0)
        {
            foreach (var field in StoredFields(open.Dequeue()).Where(seen.Add))
            {
                var member = field.AssociatedSymbol ?? field;
                var copy = WithParts(field.Type).FirstOrDefault(part => !part.Is(row)
                    && tracked.Exists(part.Is) && StoredFields(part).Any(IsMutable));
                if (copy is not null) Report(Rules.CopiedRow, member, copy.Name);
                else if (IsLazy(field)) Report(Rules.LazyMember, member);
                else foreach (var part in WithParts(field.Type)) open.Enqueue(part);
            }
        }
    }

    void Report(DiagnosticDescriptor rule, ISymbol member, string? row = null)
    {
        if (!IsMarkedStored(member) && member.Locations.FirstOrDefault(location => location.IsInSource) is { } at)
            findings.Add(Diagnostic.Create(rule, at, member.Name, row));
    }

    IEnumerable<IFieldSymbol> StoredFields(ITypeSymbol type) => type.Supertypes().OfType<INamedTypeSymbol>()
        .Where(code.Declares).SelectMany(owner => owner.OriginalDefinition.GetMembers().OfType<IFieldSymbol>())
        .Where(field => !field.IsStatic && !field.GetAttributes().Any(attribute =>
            attribute.AttributeClass.FullName() is "System.NonSerializedAttribute" or "Hyperion.IgnoreAttribute"));

    // A list or an object that is created on demand is state.
    bool IsLazy(IFieldSymbol field) => field.DeclaredAccessibility == Accessibility.Private
        && (field.Type.IsValueType || field.Type.IsString()) && field.AssociatedSymbol is not IPropertySymbol
            { SetMethod: not null }
        && code.OperationsOf(field.ContainingType).OfType<IAssignmentOperation>()
            .Where(assignment => assignment.Target is IFieldReferenceOperation target && target.Field.Is(field))
            .Select(assignment => assignment.Owner()).ToList() is { Count: > 0 } writers
        && writers.TrueForAll(writer => writer is IMethodSymbol { MethodKind: MethodKind.PropertyGet });
}
