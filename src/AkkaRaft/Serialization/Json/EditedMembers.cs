using System.Runtime.Serialization;
using System.Text.Json;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>Carries the members that this build lacks from a stored row to the objects of an operator's edit.</summary>
/// <remarks>
/// An object gets them if the JSON lists them as they are stored. Matching by position would give a new address the
/// coordinates of the old one. Only the row itself keeps them without that, as in an UPDATE.
/// </remarks>
/// <param name="stored">The objects of the stored row, which is itself the last of them.</param>
/// <param name="numbers">The numbers of the stored row.</param>
internal sealed class EditedMembers(List<DecodedObject> stored, HeldNumbers numbers)
{
    readonly List<(ExtraMembers Extra, JsonElement Shown)> _stored =
        [.. stored.Select(one => one.Extra).OfType<ExtraMembers>().Select(extra => (extra, Shown(extra)))];

    /// <summary>The members of each new object that has some.</summary>
    public Dictionary<object, ExtraMembers> Carried { get; } = new(ReferenceEqualityComparer.Instance);

    public HeldNumbers Numbers => numbers;

    /// <summary>The row from which a patch takes the members that its JSON leaves out; else null.</summary>
    public object? Patched { get; private set; }

    /// <summary>For a value that replaces no stored one.</summary>
    public static EditedMembers OfNewValue() => new([], new HeldNumbers([]));

    /// <summary>Makes the edit a patch of the stored row. The objects that stay keep their unknown members.</summary>
    /// <param name="row">The decoded row, in case its objects are not known.</param>
    public void Patch(object row)
    {
        Patched = stored is [.., var own] && own.Value.GetType() == row.GetType() ? own.Value : row;
        foreach (var (value, extra) in stored.SkipLast(1))
        {
            if (extra is not null && value is not ValueType) Carried[value] = extra;
        }
    }

    public bool Has(Type owner, string name) =>
        _stored.Exists(one => one.Extra.Owner == owner && one.Shown.TryGetProperty(name, out _));

    /// <summary>Gives a new object the stored members that its JSON lists.</summary>
    /// <exception cref="SerializationException">No stored object has these values.</exception>
    public void Carry(object made, Dictionary<string, JsonElement> listed) =>
        Carried[made] = _stored.Find(one => one.Extra.Owner == made.GetType() && listed.All(member =>
            one.Shown.TryGetProperty(member.Key, out var value) && JsonElement.DeepEquals(value, member.Value))).Extra
        ?? throw new SerializationException($"the leader's build lacks the member \"{listed.Keys.First()}\" of "
            + $"{made.GetType()}, so it cannot change its value. Give the value that state shows");

    public void CarryToRow(object row)
    {
        if (stored is [.., { Extra: { } extra }] && extra.Owner == row.GetType()) Carried.TryAdd(row, extra);
    }

    /// <summary>
    /// The members of the stored objects that are gone, if an object of their type has none: that may be their copy.
    /// </summary>
    /// <param name="written">The objects of the new row.</param>
    public IEnumerable<UnknownMember> LostIn(List<DecodedObject> written)
    {
        var gone = _stored.ConvertAll(one => one.Extra with { IsExtended = false });
        foreach (var extra in written.Select(one => one.Extra).OfType<ExtraMembers>())
            gone.Remove(extra with { IsExtended = false });
        return gone.Where(extra => written.Exists(one => one.Extra is null && one.Value.GetType() == extra.Owner))
            .SelectMany(extra => extra.Members);
    }

    static JsonElement Shown(ExtraMembers extra)
    {
        var json = Encoding.UTF8.GetBytes($"[[{JsonSerializer.Serialize(extra.Names)}],{extra.Values}]");
        return JsonElement.Parse(PayloadText.Of(new Payload(JsonPayloadSerializer.Id, "", json), raw: false),
            new JsonDocumentOptions { MaxDepth = JsonInput.MaxJsonDepth });
    }
}
