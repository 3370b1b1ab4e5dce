using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;

namespace AkkaRaft.Tool;

/// <summary>Runs a command line. An invalid one gets a hint and exit code 2.</summary>
public static class CommandLineProgram
{
    // Response files are disabled, because a key may begin with "@".
    static readonly ParserConfiguration Parser = new()
        { ResponseFileTokenReplacer = null, EnablePosixBundling = false };

    // The programs handle signals themselves.
    static readonly InvocationConfiguration Invocation = new()
        { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };

    /// <summary>Parses and runs the arguments; returns the exit code.</summary>
    public static async Task<int> Run(Command root, IReadOnlyList<string> args)
    {
        ArgumentNullException.ThrowIfNull(root);
        ArgumentNullException.ThrowIfNull(args);
        if (args.Count == 0)
        {
            // Help for a new user, exit code 2 for a script that forgot its arguments.
            await root.Parse(["--help"], Parser).InvokeAsync(new InvocationConfiguration { Output = Console.Error });
            return ExitCodes.Usage;
        }

        if (Prepare(root, args) is { } fault) return ExitCodes.Report(ExitCodes.Usage, fault);

        var parsed = root.Parse(args[0] == "help" ? [.. args.Skip(1), "--help"] : args, Parser);
        var errors = parsed.Action is HelpAction
            ? []
            : parsed.Errors.Select(e => e.Message).Distinct(StringComparer.Ordinal).ToList();
        if (errors.Count > 0)
        {
            foreach (var line in errors) StderrLogger.Say(line);
            return ExitCodes.Report(ExitCodes.Usage, $"Try: {Path(parsed)} --help");
        }

        try
        {
            return await parsed.InvokeAsync(Invocation);
        }
        catch (Exception problem)
        {
            return ExitCodes.Report(ExitCodes.Failure, UserMessage(problem)
                ?? $"{root.Name} cannot continue: {problem.GetType().Name}: {problem.Message}");
        }
    }

    /// <summary>Configures the options so that none takes a key or a value for its own.</summary>
    /// <returns>Why the arguments must be refused, or null.</returns>
    public static string? Prepare(Command root, IReadOnlyList<string> args)
    {
        ArgumentNullException.ThrowIfNull(root);
        // .NET has put this character in place of each byte that is not UTF-8.
        if (args.FirstOrDefault(word => word.Contains('\ufffd', StringComparison.Ordinal)) is { } broken)
            return $"\"{ShortText.Of(broken)}\" is not valid UTF-8. Nothing was done. Set the terminal to UTF-8, or "
                + "save the script in it.";

        var flags = OptionsOf(root).Where(option => option is Option<bool> or HelpOption).ToList();
        foreach (var flag in flags)
        {
            flag.Arity = ArgumentArity.Zero;
            // Keys often begin with a slash.
            flag.Aliases.Remove("/h");
            flag.Aliases.Remove("/?");
        }

        // The parser would pass the value of --force=false or --force false on to the command, and set the flag.
        var names = flags.SelectMany(flag => flag.Aliases.Append(flag.Name)).ToHashSet();
        foreach (var (at, word) in args.TakeWhile(word => word != "--").Index())
        {
            var name = word.Split('=', ':')[0];
            if (names.Contains(name) && (name != word || bool.TryParse(args.ElementAtOrDefault(at + 1), out _)))
                return $"{name} takes no value. Nothing was done. Write it alone, or leave it out. If true or false is "
                    + "an argument, put -- before it.";
        }

        return null;
    }

    /// <summary>Ends the process without waiting for connections.</summary>
    public static int Exit(int code)
    {
        Environment.Exit(code);
        return code;
    }

    static IEnumerable<Option> OptionsOf(Command command) =>
        command.Options.Concat(command.Subcommands.SelectMany(OptionsOf));

    // Finds a message that is meant for users. Akka wraps such exceptions while a system starts.
    static string? UserMessage(Exception problem) =>
        NodeConfig.Causes(problem).Find(cause => cause is RaftSettingsException or FormatException)?.Message;

    // The command's name, preceded by those of its parents.
    static string Path(ParseResult parsed)
    {
        var names = new Stack<string>();
        for (SymbolResult? at = parsed.CommandResult; at is CommandResult command; at = command.Parent)
            names.Push(command.Command.Name);
        return string.Join(' ', names);
    }
}
