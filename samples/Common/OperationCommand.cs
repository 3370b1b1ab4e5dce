using System.CommandLine;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Common;

/// <summary>Commands for one operation: its value goes to stdout as JSON, the rest to stderr.</summary>
public static class OperationCommand
{
    /// <summary>An argument that is a JSON value.</summary>
    public static Argument<string> Json(string name, string description) => new(name)
    {
        Description = description,
        CustomParser = Parsed.As(text => JsonValue.TryParse(text, out var value, out var error)
            ? value
            : throw new FormatException($"{error} A string needs its quotes, as in '\"text\"'.")),
    };

    /// <summary>Creates a command for an operation.</summary>
    /// <param name="app">The program.</param>
    /// <param name="name">The command's name.</param>
    /// <param name="description">For the help.</param>
    /// <param name="read">Makes the operation.</param>
    /// <param name="absent">The message for a negative answer without a value.</param>
    /// <param name="arguments">The arguments.</param>
    public static Command Create(
        SampleApp app, string name, string description, Func<ParseResult, object> read,
        Func<ParseResult, string>? absent,
        params IEnumerable<Argument> arguments) => Create(app, name, description, read, absent, null, arguments);

    /// <summary>Creates a command for a query.</summary>
    /// <param name="app">The program.</param>
    /// <param name="name">The command's name.</param>
    /// <param name="description">For the help.</param>
    /// <param name="read">Makes the operation.</param>
    /// <param name="absent">The message for a negative answer without a value.</param>
    /// <param name="reading">The query's options.</param>
    /// <param name="arguments">The arguments.</param>
    public static Command Create(
        SampleApp app, string name, string description, Func<ParseResult, object> read,
        Func<ParseResult, string>? absent, ReadOptionSet? reading,
        params IEnumerable<Argument> arguments)
    {
        ArgumentNullException.ThrowIfNull(app);
        ArgumentNullException.ThrowIfNull(arguments);
        var options = new ClientOptionSet(app);
        var command = new Command(name, description);
        foreach (var argument in arguments) command.Add(argument);
        options.AddTo(command);
        reading?.AddTo(command);
        command.SetAction(async (result, _) =>
        {
            var operation = read(result);
            if (app.RefusalOf(operation) is { } refusal)
            {
                StderrLogger.Say(refusal);
                return ExitCodes.Usage;
            }

            var target = options.Read(result);
            var isQuery = app.IsQuery(operation);
            await using var session = ClientSession.Open(app, target);
            var run = new SampleClient(app, session, reading?.Read(result)).Run(operation, target.Timeout);
            if (!isQuery && await Interruption.Before(run)) return ExitCodes.Unknown;
            return Print(await run, isQuery, absent?.Invoke(result));
        });
        return command;
    }

    /// <summary>Prints an outcome and returns the exit code.</summary>
    /// <param name="outcome">The outcome.</param>
    /// <param name="isQuery">Whether it only read.</param>
    /// <param name="absent">The message for a negative answer without a value.</param>
    public static int Print(Outcome<Answer> outcome, bool isQuery, string? absent = null)
    {
        ArgumentNullException.ThrowIfNull(outcome);
        if (outcome.Result is not { } answer) return outcome.SayWhyNot(isQuery);

        if (answer.Error is not null) StderrLogger.Say(answer.Error);
        else if (absent is not null && answer is { Yes: false, Value: null }) StderrLogger.Say(absent);
        var code = answer.Yes ? ExitCodes.Done : ExitCodes.DataSaysNo;
        return ValueToPrint(answer, isQuery) is { } value
            ? StandardOutput.WriteLine(PrintedJson.Of(value), code)
            : code;
    }

    /// <summary>The text for stdout; null for an absent value.</summary>
    public static string? ValueToPrint(Answer answer, bool isQuery)
    {
        ArgumentNullException.ThrowIfNull(answer);
        return answer.Yes || !isQuery ? answer.Value ?? JsonValue.Null : null;
    }
}
