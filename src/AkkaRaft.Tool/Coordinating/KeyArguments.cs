using System.CommandLine;
using System.CommandLine.Parsing;
using static AkkaRaft.Coordination.KeyValueStore;

namespace AkkaRaft.Tool;

/// <summary>Parses keys, lock names, revisions and values, and rejects invalid ones before anything is sent.</summary>
internal static class KeyArguments
{
    public static Argument<string> Required(string name, string description) => new(name)
    {
        Description = description,
        CustomParser = Parsed.As(text => text.Length > 0 ? Bounded(name, text)
            : throw new FormatException($"The {name} is empty. It needs at least one character.")),
    };

    public static Argument<string?> Prefix() => new("prefix")
    {
        Description = "Only keys that start with this. [default: all keys]", Arity = ArgumentArity.ZeroOrOne,
        CustomParser = Parsed.As(text => Bounded("prefix", text)),
    };

    public static Option<string?> Bound(string name, string description) => new(name)
        { Description = description, HelpName = "KEY", CustomParser = Parsed.As(text => Bounded("key", text)) };

    public static Option<long?> Number(string name, string helpName, long least, string description) => new(name)
    {
        Description = description,
        HelpName = helpName,
        CustomParser = Parsed.As<long?>(text =>
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= least
                ? number
                : throw new FormatException($"{name} needs a whole number from {least} on, not \"{text}\".")),
    };

    /// <summary>Rejects unknown options, which the parser would take as arguments and so as values.</summary>
    /// <exception cref="FormatException">An argument before <c>--</c> looks like an option.</exception>
    public static void RefuseUnknownOptions(ParseResult result)
    {
        if (ArgumentsBeforeDashes(result).Find(word => word.StartsWith("--", StringComparison.Ordinal)) is { } unknown)
            throw new FormatException($"Unknown option \"{ShortText.Of(unknown)}\". If it is an argument, put -- "
                + "before it, and all options before that.");
    }

    public static List<string> ArgumentsBeforeDashes(ParseResult result)
    {
        var arguments = result.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens)
            .ToHashSet(ReferenceEqualityComparer.Instance);
        return [.. result.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).Where(arguments.Contains)
            .Select(token => token.Value)];
    }

    /// <summary>The bytes of an argument, of a file, or of stdin, exactly as they are.</summary>
    /// <exception cref="FormatException">There is no value, or it is too large.</exception>
    public static byte[] Value(string? text, string? file)
    {
        if (text is not null) return Encoding.UTF8.GetBytes(text);
        // An unset variable, or a failed command before the pipe, must not erase a value.
        return (file is not null || Console.IsInputRedirected ? Read(file ?? "-") : []) is var value
            && (file is not null || value.Length > 0)
                ? value
                : throw new FormatException("There is no value. Give it as an argument, with --file, or on stdin. "
                    + "For an empty one, give \"\"; --file - accepts an empty stdin.");
    }

    static byte[] Read(string file)
    {
        try
        {
            if (Directory.Exists(file) && file != "-") throw new FormatException($"--file {file} is a folder.");
            using var source = file == "-" ? Console.OpenStandardInput() : File.OpenRead(file);
            var value = new byte[MaxValueBytes + 1];
            var length = source.ReadAtLeast(value, value.Length, throwOnEndOfStream: false);
            return length <= MaxValueBytes ? value[..length] : throw new FormatException(
                $"The value has more than {MaxValueBytes} bytes. Store it elsewhere, and keep a reference to it here.");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"--file {file} cannot be read: {problem.Message}", problem);
        }
    }

    static string Bounded(string name, string text) => Encoding.UTF8.GetByteCount(text) is var bytes and > MaxKeyBytes
        ? throw new FormatException($"The {name} has {bytes} bytes in UTF-8, and may have {MaxKeyBytes}.")
        : text;
}
