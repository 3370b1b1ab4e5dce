using System.Text.RegularExpressions;

namespace AkkaRaft.Model;

/// <summary>
/// Quotes one error inside another, without the inner one's statement of outcome, which may contradict the outcome of
/// the outer request. Nodes of all releases use these sentences.
/// </summary>
internal static partial class QuotedError
{
    /// <summary>A handler may throw any text, and one that exceeds a frame would lose a batch of replies.</summary>
    const int MaxLength = 2000;

    public static string Short(string error) =>
        error.Length <= MaxLength ? error : string.Concat(error.AsSpan(0, MaxLength), " ...");

    /// <summary>Removes the library's sentences about the outcome. Other text stays as it is.</summary>
    public static string WithoutOutcome(string error)
    {
        var refused = error.Replace(" was not appended: ", " was refused: ", StringComparison.Ordinal)
            .Replace(" appended the command, and then lost ", " lost ", StringComparison.Ordinal);
        var what = Outcomes().Replace(refused, "").Trim();
        return what.Length == 0 ? error : what;
    }

    [GeneratedRegex("""
        \s?\b(?:
          (?:The\ request|This\ one)\ was\ not\ appended
        | (?:Nothing\ was\ (?:changed|sent)|(?:Surely|Definitely)\ not\ applied|The\ query\ was\ not\ answered)
        | This\ copy(?:\ of\ the\ command)?\ was\ not\ applied(?:;\ what\ became\ of\ others\ is\ forgotten)?
        | Entry\ \S+\ was\ not\ applied
        | None\ was\ opened,\ and\ nothing\ was\ applied
        | The\ request\ was\ carried\ out;\ only\ its\ result\ is\ not\ sent
        | It\ may\ or\ may\ not\ be\ committed\.\ Read\ the\ state\ before\ you\ try\ again
        | It\ may\ have\ been\ applied,\ or\ may\ still\ be\.
          \ (?:Retry\ only\ if\ the\ command\ is\ idempotent
            | Read\ the\ state\ before\ you\ propose\ it\ again,\ unless\ twice\ does\ no\ harm)
        )\.
        """, RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Outcomes();
}
