namespace AkkaRaft.Serialization;

/// <summary>Which of the application's values are refused because they would come back changed.</summary>
/// <remarks>
/// The rules are ambient, like <see cref="PayloadLimit"/>. By default there are none, because the library also writes
/// values that it has only decoded, or only compares.
/// </remarks>
internal readonly record struct ValueRules
{
    [ThreadStatic]
    static ValueRules _current;

    public static ValueRules Current => _current;

    /// <summary>For a value that only this process writes, such as a command or a leader's row.</summary>
    public static ValueRules OfThisProcess => new() { RefusesLocalTimes = true, RefusesRepeats = true };

    /// <summary>Whether a local time is refused. It would be read in UTC.</summary>
    public bool RefusesLocalTimes { get; init; }

    /// <summary>Whether that also holds in a process whose time zone is UTC, where no value would change.</summary>
    public bool IgnoresZone { get; init; }

    /// <summary>Whether an object is refused if it is reachable twice (see <see cref="RepeatedObjects"/>).</summary>
    public bool RefusesRepeats { get; init; }

    /// <summary>
    /// The types that all members have. A type keeps its fields until they all have its converter, so that they can
    /// still read what is written. Null if converters always apply.
    /// </summary>
    public Capabilities? Agreed { get; init; }

    /// <summary>For a query, a result or a message, whose receiver only reads it, and so may get copies.</summary>
    public ValueRules ForReading => this with { RefusesRepeats = false };

    /// <summary>For a value that every replica writes. They may run release 0.6, or in other time zones.</summary>
    public static ValueRules OfReplicas(int format) =>
        new ReplayRules(format).ChecksValues ? OfThisProcess with { IgnoresZone = true } : default;

    /// <summary>Whether a codec has thrown this exception because of the rules.</summary>
    public static bool HaveCaused(Exception error) =>
        error.InnerException is LocalTimeException or RepeatedObjectException;

    public bool Refuses(DateTime time) =>
        time.Kind == DateTimeKind.Local && RefusesLocalTimes && (IgnoresZone || !IsUtc(TimeZoneInfo.Local));

    /// <summary>Applies the rules to what this thread writes, until the result is disposed.</summary>
    public Scope Use() => new(this);

    // The offset of the moment is not enough: a program in London would begin to fail in spring.
    static bool IsUtc(TimeZoneInfo zone) => zone.BaseUtcOffset == TimeSpan.Zero && Array.TrueForAll(
        zone.GetAdjustmentRules(), rule => rule.DaylightDelta == default && rule.BaseUtcOffsetDelta == default);

    internal readonly ref struct Scope
    {
        readonly ValueRules _outer;

        public Scope(ValueRules rules) => (_outer, _current) = (_current, rules);

        public void Dispose() => _current = _outer;
    }
}

/// <summary>A value has a local time.</summary>
internal sealed class LocalTimeException : MemberPathException
{
    /// <summary>What follows the name of the time's place, without a period.</summary>
    public const string Explanation = "is or holds a local DateTime, which would come back in UTC, as another time of "
        + "day. Call ToUniversalTime() or use DateTime.UtcNow; or declare a DateOnly for a day, or a DateTimeOffset";

    public override string Message => $"{Place} {Explanation}";
}

/// <summary>A value holds an object twice.</summary>
internal sealed class RepeatedObjectException(object repeated) : MemberPathException
{
    public override string Message => ContainsItself(repeated)
        ?? $"{Place} refers to an object of type {TypeNames.Readable(repeated.GetType())} that the value also holds in "
        + "another place. It would come back as two objects, so a change or a comparison through one would miss the "
        + "other. Store a copy, or an id by which to look the object up, or make its type an immutable record"
        + (repeated is System.Collections.IEnumerable ? "" : ". If copies are intended, mark its class [Stored]");
}
