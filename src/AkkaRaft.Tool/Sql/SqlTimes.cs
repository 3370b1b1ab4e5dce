namespace AkkaRaft.Tool;

/// <summary>
/// Gives times and durations a form that SQLite orders correctly by itself, because sorting applies no collation
/// to the result of <c>max</c>, <c>coalesce</c> or <c>->></c>.
/// </summary>
internal static class SqlTimes
{
    /// <summary>It sorts before the point of a fraction and before a digit, so a shorter time comes first.</summary>
    public const string Utc = "+00:00";

    const string Format = "yyyy-MM-dd HH:mm:ss.FFFFFFF";

    /// <summary>A time in SQLite's own format. One that has a zone is converted to UTC.</summary>
    public static string TextOf(string stored) => stored is [.., 'Z'] or [.., '+' or '-', _, _, ':', _, _]
        ? TextOf(DateTimeOffset.Parse(stored, CultureInfo.InvariantCulture).UtcDateTime)
        : DateTime.Parse(stored, CultureInfo.InvariantCulture).ToString(Format, CultureInfo.InvariantCulture);

    public static string TextOf(DateTime utc) => utc.ToString(Format, CultureInfo.InvariantCulture) + Utc;

    public static decimal SecondsOf(TimeSpan time) => (decimal)time.Ticks / TimeSpan.TicksPerSecond;
}
