using System.CommandLine;
using System.Text.Json;
using AkkaRaft.Samples.Common;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Hashmap;

/// <summary>The commands for one operation.</summary>
public static class ClientCommands
{
    /// <summary>Creates the commands.</summary>
    public static IEnumerable<Command> Create()
    {
        var app = HashmapApp.App;
        var key = new Argument<string>("key") { Description = $"The key, at most {MapState.MaxKeyBytes} bytes." };
        var value = OperationCommand.Json("json", "A non-null JSON value. A string needs its quotes: '\"text\"'.");
        var expected = OperationCommand.Json("expected",
            "The expected current JSON value; null if the key must be absent.");
        var next = OperationCommand.Json("new", "The new JSON value, not null.");
        var amount = OperationCommand.Json(
            "number", $"A JSON number, which may be negative or fractional, of at most {JsonNumber.MaxDigits} digits "
            + "without an exponent.");

        yield return OperationCommand.Create(
            app, "get", "Prints the value of a key. Exit code 1 if the key does not exist.", result =>
                new Get(result.GetRequiredValue(key)), NoSuchKey, new ReadOptionSet(), key);
        yield return OperationCommand.Create(
            app, "put", "Stores a value.", result =>
                new Put(result.GetRequiredValue(key), result.GetRequiredValue(value)), null, key, value);
        yield return OperationCommand.Create(
            app, "cas", "Compare-and-set: stores a value if the key has the expected value. Prints true, or false with "
                + "exit code 1.",
            result => new Cas(result.GetRequiredValue(key), result.GetRequiredValue(expected),
                result.GetRequiredValue(next)), null, key, expected, next);
        yield return OperationCommand.Create(
            app, "delete", "Removes a key. Exit code 1 if the key does not exist.", result =>
                new Delete(result.GetRequiredValue(key)), NoSuchKey, key);
        yield return OperationCommand.Create(
            app, "add", "Adds to a key's value (0 if absent) and prints the sum. Exit code 1 if the value is not a "
                + "number.",
            result => new Add(result.GetRequiredValue(key), result.GetRequiredValue(amount)), null, key, amount);
        yield return Keys();

        string NoSuchKey(ParseResult result) =>
            $"no such key: {PrintedJson.Of(JsonValue.OfText(result.GetRequiredValue(key)))}";
    }

    static Command Keys()
    {
        var options = new ClientOptionSet(HashmapApp.App);
        var command = new Command(
            "keys", "Prints all keys in order, as a JSON array. A large map is read in pages, and may change between "
            + "them.");
        options.AddTo(command);
        command.SetAction(async (result, _) =>
        {
            var target = options.Read(result);
            await using var session = ClientSession.Open(HashmapApp.App, target);
            var keys = new List<string>();
            string? after = null;
            do
            {
                var outcome = await session.Query<KeyPage>(new ListKeys(after), target.Timeout);
                if (outcome.Result is not { } page) return outcome.SayWhyNot(isQuery: true);
                using var part = JsonDocument.Parse(page.Keys);
                keys.AddRange(part.RootElement.EnumerateArray().Select(key => PrintedJson.Of(key.GetRawText())));
                after = page.Last;
            }
            while (after is not null);

            return StandardOutput.WriteLine($"[{string.Join(',', keys)}]", ExitCodes.Done);
        });
        return command;
    }
}
