namespace AkkaRaft.Process.Tests.Chaos;

internal enum FaultKind
{
    KillLeader,
    KillFollower,
    FreezeLeader,
    FreezeFollower,
    StopLeader,
    StopFollower,
    Transfer,

    /// <summary>A follower misses more than the leader's log still has.</summary>
    Absence,

    /// <summary>One node is killed, another frozen.</summary>
    LoseMajority,

    KillAll,
}

/// <summary><c>Pick</c> chooses the node, modulo their number.</summary>
internal sealed record Fault(FaultKind Kind, TimeSpan Pause, TimeSpan Lasts, int Pick, bool ByFreezing);

/// <summary>
/// Draws faults from shuffled decks. Each deck has every kind, and frequent ones several times. Half of the freezes
/// outlast an election.
/// </summary>
internal sealed class FaultPlan(int seed)
{
    static readonly FaultKind[] s_essential = [FaultKind.KillLeader, FaultKind.FreezeLeader, FaultKind.Absence,
        FaultKind.Transfer, FaultKind.StopLeader];

    static readonly FaultKind[] s_deck =
    [
        .. Enum.GetValues<FaultKind>(), .. s_essential, FaultKind.KillLeader, FaultKind.KillLeader,
        FaultKind.FreezeLeader, FaultKind.FreezeLeader, FaultKind.KillFollower,
        FaultKind.FreezeFollower, FaultKind.Transfer, FaultKind.Transfer,
    ];

    readonly Random _random = new(seed);
    readonly Queue<FaultKind> _cards = [];
    bool _begun;

    public static int Essential => s_essential.Length;

    public Fault Next()
    {
        if (_cards.Count == 0)
        {
            var cards = (_begun ? s_deck : s_essential).ToArray();
            _begun = true;
            _random.Shuffle(cards);
            foreach (var card in cards) _cards.Enqueue(card);
        }

        var isLong = _random.Next(2) == 0;
        return new Fault(
            _cards.Dequeue(), TimeSpan.FromMilliseconds(_random.Next(100, 1_500)),
            TimeSpan.FromMilliseconds(isLong ? _random.Next(1_000, 3_500) : _random.Next(20, 600)),
                _random.Next(1_000_000), _random.Next(2) == 0);
    }
}
