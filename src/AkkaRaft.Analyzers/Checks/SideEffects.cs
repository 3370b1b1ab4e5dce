namespace AkkaRaft.Analyzers.Checks;

/// <summary>Decides which I/O a transactional handler must avoid. It may read files and the environment.</summary>
internal static class SideEffects
{
    static readonly string[] LocalWrites =
    [
        "Write", "Append", "Create", "Delete", "Move", "Copy", "Replace", "Set", "OpenWrite", "GetTempFileName",
        "Start", "Kill", "Exit", "FailFast",
    ];

    static readonly string[] RemoteWrites =
    [
        "Send", "Post", "Put", "Patch", "Delete", "Upload", "Insert", "Update", "Save", "ExecuteNonQuery", "Propose",
    ];

    /// <summary>What remains of a deterministic handler's finding in a transactional handler, if anything.</summary>
    public static ForbiddenApi? Of(IOperation operation, ForbiddenApi api)
    {
        if (api.Rule.Equals(Rules.Concurrency)) return api;
        if (operation.Member() is not IMethodSymbol method) return null;
        var isRemote = api.Rule.Equals(Rules.RemoteCall);
        var writes = isRemote ? StartsWithAny(method, RemoteWrites)
            : api.Rule.Equals(Rules.InputOutput) && WritesLocally(method);
        if (writes) return new ForbiddenApi(Rules.SideEffect, Certain: api.Certain);
        if (method.IsAsynchronous()) return new ForbiddenApi(Rules.Concurrency);
        return isRemote && method.MethodKind != MethodKind.Constructor
            ? new ForbiddenApi(Rules.SideEffect, Certain: false)
            : null;
    }

    static bool WritesLocally(IMethodSymbol method) => method.ContainingType switch
    {
        var type when type.FullName() == "System.IO.StreamWriter" => true,
        var type when type.Inherits("System.IO.Stream") => StartsWithAny(method, ["Write", "SetLength"]),
        _ => StartsWithAny(method, LocalWrites),
    };

    static bool StartsWithAny(IMethodSymbol method, string[] verbs) =>
        verbs.Any(verb => method.Name.StartsWith(verb, StringComparison.Ordinal));
}
