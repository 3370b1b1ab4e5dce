using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Values;

public sealed class StoredValueProperties() : CodecTest(DigitSerializer.Bindings), ITypeProperty
{
    const int ValuesPerType = 12;

    readonly List<string> _violations = [];
    readonly HashSet<(string Place, bool IsStored)> _seen = [];

    [Fact, Slow]
    public void A_value_reads_back_equal_as_its_declared_type_or_is_refused()
    {
        for (var seed = 0; seed < PropertyHunt.Iterations(50); seed++) GeneratedType.OfSeed(seed).Check(this, seed);

        _violations.ShouldBeEmpty();
        _seen.Count.ShouldBe(2 * 8, "each place must have stored and refused values");
    }

    void ITypeProperty.Check<T>(GeneratedType<T> type, int seed)
    {
        // The reader is another process, which knows only what the machine declares.
        var writer = new BareMachine<T>(new PayloadTypes(ActorSystem));
        var reader = new BareMachine<T>(new PayloadTypes(ActorSystem));
        writer.State.Agree(writer.Capabilities);
        foreach (var (place, store) in Places(writer, reader))
        {
            var first = Enumerable.Range(seed * ValuesPerType, ValuesPerType)
                .Select(number => Violation(type, new Dice(number), place, store))
                .FirstOrDefault(why => why is not null);
            if (first is not null) _violations.Add($"\nseed {seed}, {place} of {typeof(T).Name}: {first}");
        }
    }

    string? Violation<T>(GeneratedType<T> type, Dice dice, string place, Func<T, object?> store) where T : notnull
    {
        var value = type.Make(dice);
        object? read = null;
        if (Record.Exception(() => read = store(value)) is { } error) return error.Message;
        _seen.Add((place, read is not Refused));
        if (read is Refused refused) return dice.MayBeRefused ? null : $"{type.Show(value)}: {refused.Why}";
        var shown = read is T same ? type.Show(same) : $"a {read?.GetType().Name}";
        return shown == type.Show(value) ? null : $"{type.Show(value)} came back as {shown}";
    }

    static Dictionary<string, Func<T, object?>> Places<T>(BareMachine<T> writer, BareMachine<T> reader)
        where T : notnull
    {
        return new()
        {
            ["row"] = value => Stored(() => writer.Table[0] = value, () => reader.Table[0]),
            ["cell"] = value => Stored(() => writer.Cell.Value = value, () => reader.Cell.Value),
            ["timer"] = value => Stored(() => writer.Actions.SetTimer("timer", new Box<T>(value), isHeld: false),
                () => ((Box<T>)Read(ActionRows.TimerIn(reader.State.View.Timers.All.Scan().Last()).Command)).Value),
            ["message"] = value => Stored(() => writer.Actions.Send(value, null),
                () => Read(ActionRows.MessageIn(reader.State.View.Outbox.Rows.Scan().Last()).Message)),
            ["change"] = value => Stored(() => writer.Actions.Publish("feed", value),
                () => Read(ActionRows.ChangeIn(reader.State.View.Feeds["feed"].Rows.Scan().Last()).Change_)),
            ["command"] = value => Written(() => Logged(new Box<T>(value)),
                entry => ((Box<T>)reader.Codec.Decode(entry)).Value),
            ["result"] = value => Received(writer.Apply(() => value).Results.Single()),
            ["state"] = value => Written(() => writer.SnapshotOf(value), reader.Codec.DecodeState),
        };

        object? Stored(Action write, Func<object?> read)
        {
            if (writer.Run(write) is { } why) return new Refused(why);
            Task.Run(() => reader.RestoreFrom(writer)).GetAwaiter().GetResult();
            return read();
        }

        object Read(AkkaRaft.Serialization.Proto.Payload stored) => reader.Codec.Decode(ActionRows.PayloadOf(stored));

        Payload Logged(object command)
        {
            var sent = writer.Codec.Encode(command, Formats.Newest);
            writer.Codec.Inspect(sent);
            return writer.Codec.Rewrite(sent, int.MaxValue);
        }

        // Only the caller reads a result. For each of these cases it gets a ResultUnavailableException.
        object Received(EntryResult result)
        {
            object? read = null;
            var why = result.Error ?? Record.Exception(() => read = reader.Codec.Decode(result.Value!))?.Message;
            return read is T ? read : new Refused(why ?? "it has another type");
        }
    }

    static object? Written(Func<Payload> write, Func<Payload, object?> read)
    {
        Payload payload;
        try
        {
            payload = write();
        }
        catch (Exception refusal) when (refusal is PayloadUnwritableException or PayloadUnreadableException)
        {
            return new Refused(refusal.Message);
        }

        return read(payload);
    }

    sealed record Refused(string Why);
}
