using System.Text.Json;

namespace AkkaRaft.Dashboard.Watching;

/// <summary>
/// What all dashboard viewers see, as a JSON array of the groups. One that has the previous view needs only the delta:
/// twenty groups with their events and the traffic of five minutes are nearly a megabyte.
/// </summary>
internal sealed class View
{
    readonly long _number;
    readonly IReadOnlyList<GroupData> _groups;
    readonly Lazy<byte[]> _full;
    readonly Lazy<byte[]> _delta;

    public View(View? before, DateTimeOffset at, IReadOnlyList<GroupData> groups)
    {
        (_number, At, _groups) = ((before?._number ?? 0) + 1, at, groups);
        _full = new(() => Json(groups));
        // Computed now, so that the previous view is not retained.
        var delta = DeltaOf(groups, before?._groups ?? []);
        _delta = new(() => Json(delta));
    }

    public DateTimeOffset At { get; }

    public byte[] Full => _full.Value;

    public byte[] Delta => _delta.Value;

    /// <summary>Whether the delta is enough for a viewer that has that view.</summary>
    public bool Follows(View? seen) => seen?._number == _number - 1;

    static List<GroupData> DeltaOf(IReadOnlyList<GroupData> groups, IReadOnlyList<GroupData> before)
    {
        var old = before.ToDictionary(group => group.Id);
        return [.. groups.Select(group => old.TryGetValue(group.Id, out var known) ? DeltaOf(group, known) : group)];
    }

    static GroupData DeltaOf(GroupData group, GroupData before) => group with
    {
        Events = group.Events!.SequenceEqual(before.Events!) ? null : group.Events,
        Traffic = before.Traffic is [.., var last]
            ? [.. group.Traffic.Where(point => point.At > last.At)]
            : group.Traffic,
    };

    static byte[] Json(IReadOnlyList<GroupData> groups) =>
        JsonSerializer.SerializeToUtf8Bytes(groups, JsonSerializerOptions.Web);
}
