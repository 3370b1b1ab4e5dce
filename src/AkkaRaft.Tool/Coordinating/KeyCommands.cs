using System.CommandLine;
using AkkaRaft.Coordination;

namespace AkkaRaft.Tool;

/// <summary>The <c>kv</c> command for the key-value store, and the options and errors of its verbs.</summary>
internal static class KeyCommands
{
    /// <summary>Runs a validated command, and returns the exit code.</summary>
    public delegate Task<int> Work(KeyValueStore keys, bool asJson);

    public static Command Create(OperatorProgram app) =>
        new("kv", "Reads, writes and watches the keys of a coordination group, by default that of serve.")
        {
            KeyReads.Get(app), KeyWrites.Put(app), KeyWrites.Delete(app), KeyReads.Range(app), KeyReads.Watch(app),
            KeyWrites.Quota(app),
        };

    /// <summary>Adds the common options and the action to a verb.</summary>
    /// <param name="app">The program.</param>
    /// <param name="verb">The subcommand, with its own arguments and options.</param>
    /// <param name="read">Parses them. Throws <see cref="FormatException"/> with a message for users.</param>
    public static Command Complete(OperatorProgram app, Command verb, Func<ParseResult, Work> read)
    {
        var json = new Option<bool>("--json") { Description = "Print one JSON object on each line." };
        var options = new ClientOptionSet(app, CoordinationGroup.Patience);
        verb.Add(json);
        options.AddTo(verb);
        verb.SetAction((result, _) =>
        {
            Work work;
            try
            {
                KeyArguments.RefuseUnknownOptions(result);
                work = read(result);
            }
            catch (FormatException wrong)
            {
                return Task.FromResult(ExitCodes.Report(ExitCodes.Usage, wrong.Message));
            }

            return CoordinationGroup.Run(app, options.Read(result), async client =>
            {
                try
                {
                    return await work(new KeyValueStore(client), result.GetValue(json));
                }
                catch (QuotaExceededException full)
                {
                    return ExitCodes.Report(ExitCodes.NotApplied, $"The store uses {full.Quota.UsedBytes} of its "
                        + $"{full.Quota.LimitBytes} bytes, and this value does not fit. Nothing was changed. Delete "
                        + $"keys, or raise the limit: {app.Name} kv quota --set BYTES.");
                }
                catch (IOException broken)
                {
                    return ExitCodes.Report(ExitCodes.Failure, $"The result cannot be written: {broken.Message}");
                }
            });
        });
        return verb;
    }
}
