using System.CommandLine;
using System.Text.Json.Nodes;
using AkkaRaft.Coordination;

namespace AkkaRaft.Tool;

/// <summary><c>kv put</c>, <c>kv delete</c> and <c>kv quota</c>.</summary>
internal static class KeyWrites
{
    public static Command Put(OperatorProgram app)
    {
        var key = KeyArguments.Required("key", "The key.");
        var value = new Argument<string?>("value")
            { Description = "The value, as UTF-8. [default: the bytes of stdin]", Arity = ArgumentArity.ZeroOrOne };
        var file = new Option<string?>("--file")
            { Description = "Take the bytes of this file as the value; - for stdin.", HelpName = "FILE" };
        var missing = new Option<bool>("--if-missing") { Description = "Only if the key does not exist." };
        var (revision, same) = (IfRevision(), IfValue());
        var verb = new Command("put", "Writes a value, and prints its revision. Exit code 1 if a condition fails.")
            { key, value, file, missing, revision, same };
        verb.Validators.Add(result =>
        {
            if (result.GetResult(value) is { Tokens.Count: > 0 } && result.GetResult(file) is not null)
                result.AddError("Give either a value or --file.");
        });
        return KeyCommands.Complete(app, verb, result =>
        {
            var name = result.GetRequiredValue(key);
            var conditions = Conditions(name, result.GetValue(revision), result.GetValue(same));
            if (result.GetValue(missing))
            {
                if (conditions.Count > 0) throw new FormatException("--if-missing excludes the other conditions.");
                conditions.Add(KeyCondition.IsMissing(name));
            }

            var bytes = KeyArguments.Value(result.GetValue(value), result.GetValue(file));
            var put = conditions.Count > 0 ? KeyOperation.Replace(name, bytes) : KeyOperation.Put(name, bytes);
            return async (keys, asJson) => await keys.Transact(conditions, [put]) is { Succeeded: true } done
                ? Print(asJson, done.Revision, new() { ["succeeded"] = true, ["revision"] = done.Revision })
                : ConditionFailed(name, asJson);
        });
    }

    public static Command Delete(OperatorProgram app)
    {
        var key = KeyArguments.Required("key", "The key.");
        var prefix = new Option<bool>("--prefix") { Description = "Delete all keys that start with it, atomically." };
        var (revision, same) = (IfRevision(), IfValue());
        var verb = new Command("delete",
            "Deletes keys, and prints how many. Exit code 1 if there is none, or a condition fails.")
            { key, prefix, revision, same };
        return KeyCommands.Complete(app, verb, result =>
        {
            var name = result.GetRequiredValue(key);
            var conditions = Conditions(name, result.GetValue(revision), result.GetValue(same));
            if (result.GetValue(prefix) && conditions.Count > 0)
                throw new FormatException("A condition is about one key. Give either --prefix or a condition.");
            var delete = result.GetValue(prefix) ? KeyOperation.DeletePrefix(name) : KeyOperation.Delete(name);
            return async (keys, asJson) => await keys.Transact(conditions, [delete]) is { Succeeded: true } done
                ? Print(asJson, done.Deleted,
                    new() { ["succeeded"] = true, ["revision"] = done.Revision, ["deleted"] = done.Deleted },
                    done.Deleted > 0 ? ExitCodes.Done : ExitCodes.DataSaysNo)
                : ConditionFailed(name, asJson);
        });
    }

    public static Command Quota(OperatorProgram app)
    {
        var set = KeyArguments.Number("--set", "BYTES", 0, "The new limit. Every node has the store in its memory.");
        var verb = new Command("quota", "Prints the size of the store and its limit, in bytes.") { set };
        return KeyCommands.Complete(app, verb, result => async (keys, asJson) =>
        {
            // The read comes first, so that an error never follows a change.
            var quota = await keys.GetQuota();
            if (result.GetValue(set) is { } bytes)
            {
                await keys.SetQuota(bytes);
                quota = quota with { LimitBytes = bytes };
            }

            return Print(asJson, $"{quota.UsedBytes} of {quota.LimitBytes} bytes",
                new() { ["used_bytes"] = quota.UsedBytes, ["limit_bytes"] = quota.LimitBytes });
        });
    }

    static Option<long?> IfRevision() => KeyArguments.Number("--if-revision", "REVISION", 0,
        "Only if the key was last written in this revision, as put and get --json print it; 0 for a missing key.");

    static Option<string?> IfValue() =>
        new("--if-value") { Description = "Only if the key has exactly this value.", HelpName = "VALUE" };

    static List<KeyCondition> Conditions(string key, long? revision, string? value)
    {
        List<KeyCondition> conditions = [];
        if (revision is { } expected) conditions.Add(KeyCondition.RevisionIs(key, expected));
        if (value is not null) conditions.Add(KeyCondition.ValueIs(key, value));
        return conditions;
    }

    static int ConditionFailed(string key, bool asJson)
    {
        StderrLogger.Say($"The condition on the key {KeyText.Quoted(key)} does not hold. Nothing was changed. See its "
            + "present value and revision with kv get --json.");
        return asJson ? Print(asJson, "", new() { ["succeeded"] = false }, ExitCodes.DataSaysNo) : ExitCodes.DataSaysNo;
    }

    static int Print(bool asJson, object text, JsonObject json, int code = ExitCodes.Done) =>
        StandardOutput.WriteLine(asJson ? KeyText.Line(json) : FormattableString.Invariant($"{text}"), code);
}
