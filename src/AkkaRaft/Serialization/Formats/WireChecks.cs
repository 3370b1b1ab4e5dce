using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>Validates each value of a Protobuf message before it is written and after it is read.</summary>
/// <remarks>As a result, a node never sends or stores anything that it could not read back.</remarks>
internal static class WireChecks
{
    /// <summary>The version that every release reads. Messages with newer parts have a higher one.</summary>
    public const uint FormatVersion = Formats.First;

    public const uint NewestVersion = Formats.Newest;

    // Takes at most 8 bytes on the wire, and sums cannot overflow. Lasts 2,000 years at a million entries per second.
    const long MaxNumber = (1L << 56) - 1;
    const int MaxAddressLength = 262;
    const int MaxManifestLength = 4096;

    static readonly SearchValues<char> Hexadecimal = SearchValues.Create("0123456789abcdef");
    static readonly SearchValues<char> SpecialInPaths = SearchValues.Create("/@#?");

    public static void Version(uint version, uint newest = NewestVersion)
    {
        if (version == 0) throw Bad("it has no format version");
        if (version > newest)
            throw Bad($"its format version is {version}, and this version of AkkaRaft reads up to {newest}; update "
                + "this node");
    }

    /// <summary>The format and group clock of an entry or snapshot; both 0 in format 1.</summary>
    public static LogMoment Moment(long format, long clock)
    {
        if (format is 0 or Formats.First && clock == 0) return LogMoment.First;
        if (format is < Formats.GroupClock or > Formats.Newest)
            throw Bad($"it contains data of format {format}, and this version of AkkaRaft reads up to "
                + $"{Formats.Newest}; update this node");
        return new LogMoment((int)format, Clock(clock));
    }

    /// <summary>Encodes a format number. The first format is written as 0, an absent field.</summary>
    public static uint WriteFormatNumber(int format) => format == Formats.First ? 0 : (uint)format;

    /// <summary>Decodes a format number. There is no upper limit: the sender may be a later release.</summary>
    public static int ReadFormatNumber(uint format) => (int)Math.Clamp(format, Formats.First, int.MaxValue);

    public static long Count(long count) => count >= 0 ? count : throw Bad($"its count {count} is negative");

    public static TimeSpan Clock(long ticks) => TimeSpan.FromTicks(Number(ticks, "group clock"));

    public static Term Term(long value, string what = "term") => new(Number(value, what));

    public static LogIndex Index(long value, string what) => new(Number(value, what));

    public static long Sequence(long value, string what = "sequence") =>
        value is > 0 and <= MaxNumber ? value : throw OutOfRange(what, value, 1);

    public static long Round(long value) => value >= 0 ? value : throw Bad($"its round {value} is negative");

    public static int Priority(long value) =>
        value is >= Consensus.ElectionPriority.Lowest and <= Consensus.ElectionPriority.Highest
        ? (int)value
        : throw Bad($"its election priority {value} is not between {Consensus.ElectionPriority.Lowest} and "
        + $"{Consensus.ElectionPriority.Highest}");

    /// <summary>Converts a wait to whole milliseconds, at least 1.</summary>
    public static uint Milliseconds(TimeSpan wait) => wait > TimeSpan.Zero && wait <= TimeSpan.FromDays(1)
        ? (uint)Math.Max(1, wait.TotalMilliseconds)
        : throw Bad($"a wait of {wait} is not between 1 ms and 1 day");

    public static ClusterId Cluster(string? text) => AkkaRaft.ClusterId.Parse(Name(text, "cluster id"));

    public static GroupId Group(string? text) => AkkaRaft.GroupId.Parse(Name(text, "group id"));

    public static NodeId Node(string? text) => NodeId.Parse(Name(text, "node id"));

    public static StorageId Storage(string? text)
    {
        if (text is not { Length: 32 } || text.AsSpan().ContainsAnyExcept(Hexadecimal))
            throw Bad("its storage id is not 32 lower-case hexadecimal digits");
        return new StorageId(text);
    }

    /// <summary>Requires host:port, without characters that are special in an actor path.</summary>
    public static string Address(string? text)
    {
        if (text is null or { Length: 0 or > MaxAddressLength } || text.AsSpan().ContainsAnyExceptInRange('!', '~')
            || text.AsSpan().ContainsAny(SpecialInPaths))
            throw Bad("it has an address that is not host:port");
        var colon = text.LastIndexOf(':');
        if (colon < 1
            || !ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out _))
            throw Bad("it has an address that is not host:port");
        return text;
    }

    public static string Manifest(string? text) =>
        text is { Length: <= MaxManifestLength }
        ? text
        : throw Bad($"a payload's manifest is longer than {MaxManifestLength} characters");

    public static T Present<T>([NotNull] T? part, string what) where T : class =>
        part ?? throw Bad($"it has no {what}");

    public static SerializationException Bad(string what) => new(what);

    static long Number(long value, string what) =>
        value is >= 0 and <= MaxNumber ? value : throw OutOfRange(what, value, 0);

    // A separate method, so that the checks can be inlined.
    static SerializationException OutOfRange(string what, long value, int lowest) =>
        Bad($"its {what} {value} is not between {lowest} and {MaxNumber}");

    // The length is checked first, so that errors never quote a long text.
    static string Name(string? text, string what) =>
        text is { Length: > 0 and <= 64 } ? text : throw Bad($"its {what} is empty or longer than 64 characters");
}
