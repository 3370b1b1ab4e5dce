using System.CommandLine;
using System.CommandLine.Parsing;

namespace AkkaRaft.Tool;

/// <summary>Turns a <see cref="FormatException"/> into an error of the command line.</summary>
public static class Parsed
{
    /// <summary>A parser for an option or argument of one word.</summary>
    /// <param name="parse">Throws <see cref="FormatException"/> with a message for users.</param>
    public static Func<ArgumentResult, T?> As<T>(Func<string, T> parse) => result =>
    {
        var value = default(T);
        Check(result, () => value = parse(result.Tokens[^1].Value));
        return value;
    };

    /// <summary>A parser for an argument of several words.</summary>
    internal static Func<ArgumentResult, T[]?> AsMany<T>(Func<string, T> parse) => result =>
    {
        T[]? values = null;
        Check(result, () => values = [.. result.Tokens.Select(token => parse(token.Value))]);
        return values;
    };

    /// <summary>An option's value, or the default.</summary>
    public static T Or<T>(this ParseResult result, Option<T> option, T unlessTold) =>
        result.GetResult(option) is null ? unlessTold : result.GetRequiredValue(option);

    /// <summary>Adds the message of a <see cref="FormatException"/> to the errors.</summary>
    public static void Check(SymbolResult result, Action read)
    {
        try
        {
            read();
        }
        catch (FormatException problem)
        {
            result.AddError(problem.Message);
        }
    }
}
