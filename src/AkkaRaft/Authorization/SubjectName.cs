using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace AkkaRaft.Authorization;

/// <summary>A certificate's subject, compared by its parts instead of by the way a program prints them.</summary>
/// <remarks>
/// Two subjects are equal if they have exactly the same attributes and values, in the same or in the reverse order,
/// because OpenSSL prints either. Each text has only one reading, so no subject can pose as another one by having a
/// separator or an escape sequence inside a value.
/// </remarks>
internal sealed partial record SubjectName
{
    const string TypePattern = @"\s*(OID\.)?(?<type>[A-Za-z0-9.]+)\s*=\s*";

    // Only bytes outside ASCII are read as hex, so that a Windows account such as CORP\41 keeps its meaning.
    const string EscapePattern = @"\\(x?(?<hex>[89A-F][0-9A-F])|(?<literal>[ ,+""\\<>;=#/]))";

    static readonly Dictionary<string, string> Oids = new(StringComparer.OrdinalIgnoreCase)
    {
        ["CN"] = "2.5.4.3", ["SN"] = "2.5.4.4", ["serialNumber"] = "2.5.4.5", ["C"] = "2.5.4.6", ["L"] = "2.5.4.7",
        ["ST"] = "2.5.4.8", ["S"] = "2.5.4.8", ["street"] = "2.5.4.9", ["O"] = "2.5.4.10", ["OU"] = "2.5.4.11",
        ["title"] = "2.5.4.12", ["T"] = "2.5.4.12", ["description"] = "2.5.4.13", ["businessCategory"] = "2.5.4.15",
        ["postalCode"] = "2.5.4.17", ["name"] = "2.5.4.41", ["GN"] = "2.5.4.42", ["G"] = "2.5.4.42",
        ["initials"] = "2.5.4.43", ["dnQualifier"] = "2.5.4.46", ["organizationIdentifier"] = "2.5.4.97",
        ["emailAddress"] = "1.2.840.113549.1.9.1", ["E"] = "1.2.840.113549.1.9.1",
        ["UID"] = "0.9.2342.19200300.100.1.1", ["DC"] = "0.9.2342.19200300.100.1.25",
    };

    readonly string _canonical;

    // A part usually has one attribute. If it has several, as in CN=a+UID=7, they have no order.
    SubjectName(List<List<(string Oid, string Value)>> parts)
    {
        var texts = parts.Select(part => string.Join('+',
            part.Select(one => $"{one.Oid}={one.Value.Length}:{one.Value}").Order(StringComparer.Ordinal)));
        var (forward, reverse) = (string.Join(',', texts), string.Join(',', texts.Reverse()));
        _canonical = string.CompareOrdinal(forward, reverse) < 0 ? forward : reverse;
    }

    /// <exception cref="AsnContentException">The name is malformed.</exception>
    public static SubjectName Of(X500DistinguishedName name)
    {
        List<List<(string, string)>> parts = [];
        for (var all = new AsnReader(name.RawData, AsnEncodingRules.BER).ReadSequence(); all.HasData;)
        {
            parts.Add([]);
            for (var part = all.ReadSetOf(); part.HasData;)
            {
                var attribute = part.ReadSequence();
                parts[^1].Add((attribute.ReadObjectIdentifier(), TextOf(attribute)));
            }
        }

        return new(parts);
    }

    /// <summary>Reads a subject as OpenSSL or .NET prints it.</summary>
    /// <exception cref="CryptographicException">The text is not a subject.</exception>
    /// <exception cref="AsnContentException">A value in hex is malformed.</exception>
    public static SubjectName Parse(string text) =>
        TryParse(text.StartsWith("subject=", StringComparison.Ordinal) ? text["subject=".Length..].Trim() : text)
        ?? Of(new X500DistinguishedName(text.Replace(" = ", "=", StringComparison.Ordinal)));

    static SubjectName? TryParse(string text)
    {
        List<List<(string, string)>> parts = [];
        var read = 0;
        foreach (Match attribute in (text.StartsWith('/') ? SlashSeparated() : CommaSeparated()).Matches(text))
        {
            if (OidOf(attribute.Groups["type"].Value) is not { } oid || ValueOf(attribute) is not { } value)
                return null;
            if (parts.Count == 0 || attribute.Value[0] != '+') parts.Add([]);
            parts[^1].Add((oid, value));
            read += attribute.Length;
        }

        return read > 0 && read == text.Length ? new(parts) : null;
    }

    static string? OidOf(string type) => Oids.GetValueOrDefault(type)
        ?? (char.IsAsciiDigit(type[0]) ? type : new Oid(type).Value is { } known && known != type ? known : null);

    static string? ValueOf(Match attribute)
    {
        if (attribute.Groups["der"] is { Success: true } der)
            return TextOf(new AsnReader(Convert.FromHexString(der.Value), AsnEncodingRules.BER));

        // An escape stands for one byte of UTF-8, so it is replaced in a text that has one character for each byte.
        var escaped = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(attribute.Groups["value"].Value));
        var bytes = Encoding.Latin1.GetBytes(Escape().Replace(escaped, escape => escape.Groups["hex"].Success
            ? Encoding.Latin1.GetString(Convert.FromHexString(escape.Groups["hex"].Value))
            : escape.Groups["literal"].Value));
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
    }

    static string TextOf(AsnReader value)
    {
        var bytes = value.PeekContentBytes().Span;
        return (UniversalTagNumber)value.PeekTag().TagValue switch
        {
            UniversalTagNumber.BMPString => value.ReadCharacterString(UniversalTagNumber.BMPString),
            UniversalTagNumber.UTF8String => value.ReadCharacterString(UniversalTagNumber.UTF8String),
            UniversalTagNumber.T61String => value.ReadCharacterString(UniversalTagNumber.T61String),
            // Some CAs put characters such as * and _ into these types, which a strict reader refuses.
            UniversalTagNumber.PrintableString or UniversalTagNumber.IA5String or UniversalTagNumber.NumericString =>
                Encoding.Latin1.GetString(bytes),
            _ => $"#{Convert.ToHexString(value.PeekEncodedValue().Span)}",
        };
    }

    // Not all forms escape a separator inside a value. So a value ends only where the next attribute begins.
    [GeneratedRegex($$"""
        \G (^|[,+;]) {{TypePattern}}
        ( \#(?<der>([0-9A-Fa-f]{2})+)
        | "(?<value>({{EscapePattern}}|""|[^"\\])*)"
        | (?![\s"])(?<value>({{EscapePattern}}|[^\\])+?) )
        \s* (?=[,;]?$|[,+;]\s*[\w.]+\s*=)
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex CommaSeparated();

    [GeneratedRegex($@"\G[/+]{TypePattern}(?<value>({EscapePattern}|[^\\])+?)(?=$|[/+][\w.]+=)")]
    private static partial Regex SlashSeparated();

    [GeneratedRegex(EscapePattern + "|\"(?<literal>\")")]
    private static partial Regex Escape();
}
