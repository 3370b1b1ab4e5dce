using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Process.Tests.Chaos;

/// <summary>
/// Overload, independent of the faults: ten times as many commands in flight as a leader admits, in turns from the
/// leader's own process and from a remote one.
/// </summary>
internal sealed class Bursts(int seed, ClusterClient client, LocalClients local, DriveSession remote)
{
    /// <summary>The nodes' <c>max-pending-proposals</c>.</summary>
    public const int Admitted = 200;

    public const int Clients = 10 * Admitted;

    // Few concurrent commands on each key keep its history cheap to check.
    public static readonly IReadOnlyList<string> Keys = [.. Enumerable.Range(0, Clients / 4).Select(n => $"b{n}")];

    static readonly int s_commandsOfAClient = Soak.ChaosOperations < 10_000 ? 1 : 3;

    readonly Random _random = new(seed);
    long _commands;

    public int Count { get; private set; }

    /// <summary>The commands that were refused with backpressure, by the kind of client.</summary>
    public (int Local, int Remote) Refused { get; private set; }

    public static bool Sent(DriveOperation operation) => operation.Request.Key[0] == 'b';

    public async Task Run(Action<string> say, CancellationToken until)
    {
        while (true)
        {
            await Task.Delay(_random.Next(1_000, 6_000), until).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (until.IsCancellationRequested) return;
            if (await client.TryFindLeader(TimeSpan.FromSeconds(3), default) is not { } leader) continue;

            var isLocal = Count % 2 == 0;
            var session = isLocal ? local.Of(leader.Node.Value) : remote;
            var refused = (await Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => Refusals(session)))).Sum();
            say($"burst from {(isLocal ? $"inside node {leader.Node}" : "a remote process")}: {refused} refused");
            Refused = isLocal ? (Refused.Local + refused, Refused.Remote) : (Refused.Local, Refused.Remote + refused);
            Count++;
        }
    }

    async Task<int> Refusals(DriveSession session)
    {
        var refused = 0;
        for (var sent = 0; sent < s_commandsOfAClient; sent++)
        {
            var number = Interlocked.Increment(ref _commands);
            var key = Keys[(int)(number % Keys.Count)];
            // An add shows a command that is applied twice, or although it was refused.
            var command = number % 3 == 0
                ? new DriveRequest(OperationKind.Put, key, $"{number * 1000}")
                : new DriveRequest(OperationKind.Add, key, "1");
            if ((await session.Send(command)).Answer.Error?.Contains("max-pending-proposals") == true) refused++;
        }

        return refused;
    }
}
