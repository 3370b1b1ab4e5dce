using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;

namespace AkkaRaft.Tool;

/// <summary>
/// Finds an argument that the parser would silently treat as part of an option although it may be data, or the reverse.
/// A line with only one valid interpretation passes, such as <c>status --json true</c>.
/// </summary>
public static class AmbiguousWords
{
    /// <summary>Why a command line must be refused, or null.</summary>
    /// <param name="args">The command line.</param>
    /// <param name="parsed">The parser's result.</param>
    public static string? FaultIn(IReadOnlyList<string> args, ParseResult parsed)
    {
        ArgumentNullException.ThrowIfNull(args);
        ArgumentNullException.ThrowIfNull(parsed);
        if (parsed.Action is HelpAction) return HelpOrArgument(args, parsed);
        return parsed.Errors.Count > 0 ? null : args.TakeWhile(word => word != "--")
            .Select((_, index) => FlagOrArgument(args, index, parsed)).FirstOrDefault(fault => fault is not null);
    }

    /// <summary>Finds a help option that may be data. Help exits with 0, which a script takes for success.</summary>
    static string? HelpOrArgument(IReadOnlyList<string> args, ParseResult parsed)
    {
        var help = parsed.RootCommandResult.Command.Options.OfType<HelpOption>().FirstOrDefault();
        if (help is null || parsed.GetResult(help)?.IdentifierToken?.Value is not { } word) return null;
        var hasArguments = parsed.CommandResult.Command.Arguments.Any(argument => IsGiven(argument, parsed));
        // The parser splits "/h:x" into the option and an argument. And keys often begin with a slash.
        return !args.Contains(word) || ((hasArguments || word == "/h") && (LacksText(parsed) || args.Contains("--")))
            ? $"\"{word}\" may be an argument or a request for help. Nothing was done. If it is an argument, put -- "
                + "before it, and all options before that."
            : null;
    }

    static string? FlagOrArgument(IReadOnlyList<string> args, int index, ParseResult parsed)
    {
        var parts = args[index].Split(['=', ':'], 2);
        var flag = parts[0];
        if (!parsed.CommandResult.Children.OfType<OptionResult>()
            .Any(given => given.Option.ValueType == typeof(bool) && given.IdentifierToken?.Value == flag)) return null;

        // The parser passes any other value on to the next argument.
        if (parts is [_, { Length: > 0 } value])
        {
            return !bool.TryParse(value, out _)
                && parsed.CommandResult.Command.Arguments.Any(argument => argument.Arity.MinimumNumberOfValues == 0)
                    ? $"{flag} takes only true or false, not \"{ShortText.Of(value)}\". Nothing was done."
                    : null;
        }

        var next = args.ElementAtOrDefault(index + 1);
        if (!bool.TryParse(next, out _) || !LacksText(parsed)) return null;
        var asArgument = parsed.RootCommandResult.Command.Parse(
            [.. args.Take(index), $"{flag}=true", .. args.Skip(index + 1)], parsed.Configuration);
        return asArgument.Errors.Count == 0
            ? $"\"{next}\" may be an argument or the value of {flag}. Nothing was done. Put an argument before the "
                + $"option, or write {flag}={next}."
            : null;
    }

    /// <summary>Whether the command accepts one more key, value or name.</summary>
    static bool LacksText(ParseResult parsed) => parsed.CommandResult.Command.Arguments
        .Any(argument => argument.ValueType == typeof(string) && !IsGiven(argument, parsed));

    static bool IsGiven(Argument argument, ParseResult parsed) => parsed.GetResult(argument) is { Tokens.Count: > 0 };
}
