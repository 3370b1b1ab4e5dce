namespace AkkaRaft.Serialization;

/// <summary>The stored members of one object that this build's type lacks, as JSON that can be written again.</summary>
/// <param name="Owner">The type of the object.</param>
/// <param name="Names">The members' names as they were stored (see <see cref="StoredMember"/>).</param>
/// <param name="Values">Their values, separated by commas.</param>
/// <param name="IsExtended">Whether they come from <see cref="ExtendedJson"/>, which their types may need.</param>
internal sealed record ExtraMembers(Type Owner, string Names, string Values, bool IsExtended)
{
    public IEnumerable<UnknownMember> Members =>
        StoredMember.Parse(Names).Select(member => new UnknownMember(TypeNames.Of(Owner), member.Name));

    public ExtraMembers And(ExtraMembers more) =>
        this with { Names = Names + StoredMember.Separator + more.Names, Values = $"{Values},{more.Values}" };
}

/// <summary>An object that was read from a payload, at any depth.</summary>
/// <param name="Value">The object; a struct is boxed.</param>
/// <param name="Extra">Null if its type has all its stored members.</param>
internal readonly record struct DecodedObject(object Value, ExtraMembers? Extra);
