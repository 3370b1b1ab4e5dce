using System.ComponentModel;

namespace AkkaRaft;

/// <summary>A part of a group's log from which a <see cref="RaftArchive"/> can restore any point.</summary>
/// <param name="Chain">Tells it from other ranges with the same indexes or times. A gap in the archive, a forced
/// recovery and a new bootstrap each begin a chain.</param>
/// <param name="History">The id of its <see cref="GroupHistory"/>, which is also in the name of its folder.</param>
/// <param name="First">The first index that can be restored, which is that of a backup.</param>
/// <param name="FirstTime">The leader's clock at that entry.</param>
/// <param name="Last">The last index. It equals the first for a backup without archived entries.</param>
/// <param name="LastTime">The leader's clock at that entry.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftArchiveRange(string Chain, string History, LogIndex First, DateTimeOffset FirstTime,
    LogIndex Last, DateTimeOffset LastTime)
{
    /// <summary>The range in one line.</summary>
    public override string ToString() => $"index {First} at {TextOf(FirstTime)}"
        + (First == Last ? "" : $" to {Last} at {TextOf(LastTime)}") + $", chain {Chain}, history {History}";

    internal static string TextOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
}
