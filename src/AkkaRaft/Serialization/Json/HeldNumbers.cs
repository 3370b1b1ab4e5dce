using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// The numbers in the row that an operator edits. An enum's number without a name is a typing error, unless the row
/// has it in the same member.
/// </summary>
/// <param name="forms">The forms of the row. They are enumerated only for such a number.</param>
internal sealed class HeldNumbers(IEnumerable<Payload?> forms)
{
    /// <summary>The innermost member that is being read; null outside of all objects.</summary>
    public string? Member { get; set; }

    public bool Has(string number) => forms.Any(form => Has(
        JsonElement.Parse(PayloadText.Of(form, raw: false), new() { MaxDepth = JsonInput.MaxJsonDepth }),
        number, isInMember: Member is null));

    bool Has(JsonElement value, string number, bool isInMember) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            value.EnumerateObject().Any(member => Has(member.Value, number, isInMember || member.Name == Member)),
        JsonValueKind.Array => value.EnumerateArray().Any(item => Has(item, number, isInMember)),
        _ => isInMember && value.GetRawText() == number,
    };
}
