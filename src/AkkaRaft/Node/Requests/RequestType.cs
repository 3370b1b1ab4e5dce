namespace AkkaRaft.Node;

/// <summary>What a node knows about one type of command or query. Each request looks it up once.</summary>
internal sealed class RequestType(bool hasHandler, bool isRetired)
{
    public bool HasHandler => hasHandler;

    /// <inheritdoc cref="MachineTypes.IsRetired" />
    public bool IsRetired => isRetired;

    public RequestCost Cost { get; } = new();

    /// <summary>Each type of query has its own turns, and so its own wait. Null until the first has come.</summary>
    public LoadShedder? Shedder { get; set; }
}

/// <summary>The <see cref="RequestType"/> of each command, or of each query.</summary>
internal sealed class RequestTypes(Func<Type, RequestType> describe)
{
    readonly Dictionary<Type, RequestType> _all = [];

    // Most requests have the type of the one before.
    (Type Type, RequestType Known) _last;

    public RequestType Of(object request)
    {
        var type = request.GetType();
        if (ReferenceEquals(type, _last.Type)) return _last.Known;
        if (!_all.TryGetValue(type, out var known)) _all.Add(type, known = describe(type));
        _last = (type, known);
        return known;
    }
}
