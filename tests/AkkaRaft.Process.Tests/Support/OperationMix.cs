namespace AkkaRaft.Process.Tests.Support;

/// <summary>
/// A random mix of operations. Keys change, so that each history stays short enough to check. Every written value is
/// unique.
/// </summary>
internal sealed class OperationMix(int seed)
{
    const int KeysAtATime = 8;
    const int OperationsPerSet = 320;

    readonly Lock _gate = new();
    readonly Random _random = new(seed);
    readonly Dictionary<string, string> _lastWritten = [];
    int _count;

    public IReadOnlyCollection<string> Keys =>
        [.. Enumerable.Range(0, (_count + OperationsPerSet - 1) / OperationsPerSet)
        .SelectMany(set => Enumerable.Range(0, KeysAtATime).Select(key => $"k{set}-{key}"))];

    public DriveRequest Next(int client)
    {
        lock (_gate)
        {
            var number = _count++;
            var key = $"k{number / OperationsPerSet}-{_random.Next(KeysAtATime)}";
            // Far from the sums that adds produce; sometimes a string, so that adds also meet non-numbers.
            var fresh = _random.Next(10) == 0 ? $"\"c{client}-{number}\"" : $"{number * 1000L}";
            switch (_random.Next(100))
            {
                case < 30: return new DriveRequest(OperationKind.Get, key);
                case < 50: return Writes(new DriveRequest(OperationKind.Put, key, fresh));
                case < 60: return new DriveRequest(OperationKind.Delete, key);
                case < 80: return Writes(new DriveRequest(OperationKind.Cas, key, fresh,
                    _random.Next(5) == 0 ? null : _lastWritten.GetValueOrDefault(key)));
                default: return new DriveRequest(OperationKind.Add, key, $"{_random.Next(1, 9)}");
            }
        }
    }

    DriveRequest Writes(DriveRequest request)
    {
        _lastWritten[request.Key] = request.Value!;
        return request;
    }
}
