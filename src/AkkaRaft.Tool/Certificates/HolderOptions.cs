using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaRaft.Authorization;

namespace AkkaRaft.Tool;

/// <summary>The name and the role of whoever gets a certificate or a token.</summary>
internal sealed class HolderOptions
{
    readonly Argument<string> _name;
    readonly Option<string> _role = new("--role") { Description = "What the holder may do.", Required = true };
    readonly Option<bool> _readOnly = new("--read-only") { Description = "For a client: it may send no commands." };

    readonly Option<string[]> _groups = new("--group")
    {
        Description = "For a client: a group that it may use, or * for all. May be repeated.",
        HelpName = "NAME",
        CustomParser = Parsed.AsMany(text => CertificateRole.Client([text]).Groups[0]),
    };

    public HolderOptions(string nameDescription, params string[] roles)
    {
        _name = new Argument<string>("name") { Description = nameDescription, CustomParser = Parsed.As(HolderName) };
        _role.AcceptOnlyFromAmong(roles);
    }

    public void AddTo(Command command)
    {
        command.Add(_name);
        command.Add(_role);
        command.Add(_groups);
        command.Add(_readOnly);
        command.Validators.Add(result =>
        {
            var (kind, hasGroups) = (KindIn(result), result.GetResult(_groups) is not null);
            if (kind == "client" && !hasGroups)
                result.AddError("Which groups may the client use? Add --group NAME; an unnamed group is default.");
            if (kind is "node" or "operator" && (hasGroups || result.GetResult(_readOnly) is { Implicit: false }))
                result.AddError($"--group and --read-only limit only a client. The role {kind} covers all groups.");
        });
    }

    /// <summary>The value of <c>--role</c>, which a validator may read; null if it is missing.</summary>
    public string? KindIn(CommandResult result) =>
        result.GetResult(_role)?.Tokens is [.., var last] ? last.Value : null;

    public string NameIn(ParseResult result) => result.GetRequiredValue(_name);

    public CertificateRole RoleIn(ParseResult result) => result.GetRequiredValue(_role) is not "client" and var kind
        ? CertificateRole.Parse(kind)
        : CertificateRole.Client(result.GetRequiredValue(_groups), result.GetValue(_readOnly));

    static string HolderName(string text) =>
        text.Equals(CertificateAuthority.Name, StringComparison.OrdinalIgnoreCase)
            ? throw new FormatException("The name ca is that of the CA's own files. Choose another one.")
        : text is { Length: > 0 and <= 64 } && char.IsAsciiLetterOrDigit(text[0])
            && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '@') ? text
        : throw new FormatException($"\"{text}\" is not a name. Write up to 64 letters, digits and - _ . @, beginning "
            + "with a letter or digit.");
}
