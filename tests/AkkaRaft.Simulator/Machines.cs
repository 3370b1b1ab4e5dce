using System.Buffers;
using System.Globalization;
using System.Text;

namespace AkkaRaft.Simulator;

public sealed record Put(string Key, int Value);

/// <summary>Answers whether the key was there.</summary>
public sealed record Delete(string Key);

/// <summary>Only if the key has no value; answers whether it did.</summary>
public sealed record Add(string Key, int Value);

public sealed record Get(string Key);

public sealed record Set(int Value);

public sealed record Read;

public sealed record Increase(int Amount);

/// <summary>Answers the removed value. Known since the map's next release.</summary>
public sealed record Take(string Key);

/// <summary>Answers the new value; null if there is none. From version 2 on.</summary>
public sealed record Raise(string Key, int Cents);

public class MapMachine : RaftStateMachine
{
    readonly SortedDictionary<string, int> _map = new(StringComparer.Ordinal);

    public MapMachine()
    {
        Command<Put>(put =>
        {
            _map[put.Key] = put.Value;
            return null;
        });
        Command<Delete, bool>(delete => _map.Remove(delete.Key));
        Command<Add, bool>(add => _map.TryAdd(add.Key, add.Value));
        Query<Get>(get => _map.TryGetValue(get.Key, out var value) ? value : null);
        Snapshot(() => Lines([.. _map]), Restore);
    }

    protected IDictionary<string, int> Map => _map;

    static async IAsyncEnumerable<ReadOnlyMemory<byte>> Lines(KeyValuePair<string, int>[] pairs)
    {
        foreach (var (key, value) in pairs)
        {
            await Task.CompletedTask;
            yield return Encoding.UTF8.GetBytes($"{key}={value}\n");
        }
    }

    async Task Restore(IAsyncEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        var all = new ArrayBufferWriter<byte>();
        await foreach (var piece in pieces) all.Write(piece.Span);
        _map.Clear();
        foreach (var line in Encoding.UTF8.GetString(all.WrittenSpan)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var end = line.LastIndexOf('=');
            _map.Add(line[..end], int.Parse(line[(end + 1)..], CultureInfo.InvariantCulture));
        }
    }

    public string State => string.Join(' ', _map.Select(pair => $"{pair.Key}={pair.Value}"));
}

/// <summary>The map's next release: from version 2 on, values are in cents.</summary>
public sealed class MapInCents : MapMachine
{
    const int Cents = 100;

    public MapInCents()
    {
        Version(2, upgrade: () =>
        {
            foreach (var key in Map.Keys.ToList()) Map[key] *= Cents;
        });
        Command<Put>(put =>
        {
            Map[put.Key] = put.Value * Cents;
            return null;
        }, since: 2);
        Command<Add, bool>(add => Map.TryAdd(add.Key, add.Value * Cents), since: 2);
        Command<Take>(take => Map.Remove(take.Key, out var value) ? value : null);
        Command<Raise>(raise => Map.ContainsKey(raise.Key) ? Map[raise.Key] += raise.Cents : null, since: 2);
    }
}

public sealed class RegisterMachine : RaftStateMachine
{
    public RegisterMachine()
    {
        Command<Set>(set =>
        {
            Value = set.Value;
            return null;
        });
        Query<Read>(_ => Value);
        Snapshot(() => $"{Value}", text => Value = text.Length > 0 ? int.Parse(text, CultureInfo.InvariantCulture)
            : null);
    }

    public int? Value { get; private set; }
}

public sealed class CounterMachine : RaftStateMachine
{
    public CounterMachine()
    {
        Command<Increase, long>(increase => Value += increase.Amount);
        Query<Read, long>(_ => Value);
        Snapshot(() => Value, value => Value = value);
    }

    public long Value { get; private set; }
}
