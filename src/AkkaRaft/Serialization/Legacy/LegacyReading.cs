namespace AkkaRaft.Serialization;

/// <summary>A scope in which this thread reads the data of changed types as an earlier release did.</summary>
/// <remarks>The rules belong to the thread because they depend on why a value is read, and not on its bytes. The same
/// row is read by an old entry's replay and by a new command, both times from within the application's code.</remarks>
internal readonly ref struct LegacyReading
{
    [ThreadStatic]
    static Rules _current;

    readonly Rules _outer;

    LegacyReading(Rules rules) => (_outer, _current) = (_current, _current | rules);

    [Flags]
    enum Rules
    {
        None = 0,
        KeepsUnstoredFields = 1,
        HasNoFallbacks = 2,
        KeepsCopies = 4,
    }

    /// <summary>Whether <c>[NonSerialized]</c> fields keep what a constructor has put into them.</summary>
    public static bool KeepsUnstoredFields => (_current & Rules.KeepsUnstoredFields) != 0;

    /// <summary>Whether data is refused if it needs a parameterless constructor or another assembly's type.</summary>
    public static bool HasNoFallbacks => (_current & Rules.HasNoFallbacks) != 0;

    /// <summary>Whether data that predates a converter is read as a copy of a static instance, as in 0.6.</summary>
    public static bool KeepsCopies => (_current & Rules.KeepsCopies) != 0;

    /// <summary>
    /// For an entry or snapshot of this format. A deterministic handler must see the same objects as on a node of
    /// release 0.4. The fallbacks stay in use: such a node stops at data that needs one, so it has no other outcome.
    /// </summary>
    public static LegacyReading ForFormat(int format)
    {
        var replay = new ReplayRules(format);
        return new((replay.ResetsUnstoredFields ? Rules.None : Rules.KeepsUnstoredFields)
            | (replay.ReadsStaticInstances ? Rules.None : Rules.KeepsCopies));
    }

    /// <summary>For the shapes of types and the hashes of rows, which must equal those of release 0.4.</summary>
    public static LegacyReading ForComparison() =>
        new(Rules.KeepsUnstoredFields | Rules.HasNoFallbacks | Rules.KeepsCopies);

    public void Dispose() => _current = _outer;
}
