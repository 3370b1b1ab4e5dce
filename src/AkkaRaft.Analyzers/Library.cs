namespace AkkaRaft.Analyzers;

/// <summary>What the analyzer knows of AkkaRaft's API.</summary>
internal static class Library
{
    public const string Machine = "AkkaRaft.RaftStateMachine";
    public const string TableMachine = "AkkaRaft.TableStateMachine";
    public const string TransactionalMachine = "AkkaRaft.TransactionalStateMachine";
    public const string TrackedTable = "AkkaRaft.TrackedTable";
    public const string Indexes = "AkkaRaft.TableIndexExtensions";
    public const string ClientExtensions = "AkkaRaftClientExtensions";
    public const string Range = "AkkaRaft.TableRange";
    public const string Entry = "AkkaRaft.EntryContext";
    public const string Stored = "AkkaRaft.StoredAttribute";
    public const string ResultNow = "AkkaRaft.HandlerTasks.ResultNow";
    public const string TypedCommand = "AkkaRaft.IRaftCommand";
    public const string TypedQuery = "AkkaRaft.IRaftQuery";

    static readonly HashSet<string> TableWrites =
        ["Add", "AddRange", "TryAdd", "Update", "Remove", "RemoveRange", "Clear"];

    public static bool IsMachine(this ITypeSymbol? type) => type.Inherits(Machine);

    /// <summary>Also true for an index or a range, which give the rows of their table.</summary>
    public static bool IsTableOrCell(this ITypeSymbol? type) =>
        type.FullName() is "AkkaRaft.Table" or TrackedTable or Range or "AkkaRaft.Cell" || type.IsIndex();

    public static bool IsIndex(this ITypeSymbol? type) =>
        type.FullName() is "AkkaRaft.TableIndex" or "AkkaRaft.UniqueIndex";

    /// <summary>The type of a table's or cell's values; null for any other type.</summary>
    public static ITypeSymbol? RowType(this ITypeSymbol? type) =>
        type.IsTableOrCell() ? ((INamedTypeSymbol)type!).TypeArguments.LastOrDefault() : null;

    /// <summary>Whether two tables or ranges have the same types of keys and values.</summary>
    public static bool HasRowsOf(this ITypeSymbol? type, IOperation table) => type is INamedTypeSymbol named
        && named.TypeArguments.SequenceEqual(((INamedTypeSymbol)table.Type!).TypeArguments, (a, b) => a.Is(b));

    /// <summary>Whether the method hands its argument to a change feed, an outbox or a timer.</summary>
    public static bool Emits(this IMethodSymbol method) => method.FullName()
        is "AkkaRaft.ChangeFeed.Publish" or "AkkaRaft.Outbox.Send"
        or Machine + ".After" or Machine + ".At" or Machine + ".Every";

    /// <summary>The table or cell that the operation writes, if any.</summary>
    public static IOperation? WrittenTable(this IOperation operation)
    {
        var table = operation switch
        {
            IInvocationOperation call when TableWrites.Contains(call.TargetMethod.Name) => call.Receiver(),
            IMethodReferenceOperation group when TableWrites.Contains(group.Method.Name) => group.Instance,
            IPropertyReferenceOperation property when property.IsWritten() => property.Instance,
            _ => null,
        };
        return table?.Type.IsTableOrCell() == true ? table : null;
    }

    /// <summary>The result types that a message declares with the given marker interface.</summary>
    public static IReadOnlyList<ITypeSymbol> DeclaredResults(this ITypeSymbol message, string marker) =>
    [
        .. message.Supertypes().OfType<INamedTypeSymbol>()
            .Where(type => type.Arity == 1 && type.FullName() == marker).Select(type => type.TypeArguments[0]),
    ];
}
