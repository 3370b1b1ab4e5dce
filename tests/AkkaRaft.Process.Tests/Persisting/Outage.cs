namespace AkkaRaft.Process.Tests.Persisting;

internal enum OutageKind
{
    Kill,
    Pause,
    PowerCut,
    PowerCutOfAll,

    /// <summary>A power cut of one node, which stays down until it needs a snapshot.</summary>
    Absence,
}

/// <param name="Kind">What happens.</param>
/// <param name="Node">The index of its node in the cluster; null for the leader.</param>
/// <param name="Onset">The part of a share of events that is acknowledged before it.</param>
/// <param name="Lasts">How long a pause takes. Half of them outlast an election.</param>
internal sealed record Outage(OutageKind Kind, int? Node, double Onset, TimeSpan Lasts)
{
    /// <summary>Its part of the run's events.</summary>
    public int Shares => Kind == OutageKind.Absence ? 4 : 1;

    /// <summary>The first five have one of each kind.</summary>
    public static List<Outage> Plan(int seed, int count)
    {
        var (random, kinds) = (new Random(seed), new List<OutageKind>());
        while (kinds.Count < count)
        {
            // Absences take long, so the later decks have fewer.
            var deck = Enum.GetValues<OutageKind>();
            if (kinds.Count > 0) deck = [.. deck, .. deck.Where(kind => kind != OutageKind.Absence)];
            random.Shuffle(deck);
            kinds.AddRange(deck);
        }

        return [.. kinds.Take(count).Select(kind => new Outage(kind, random.Next(2) == 0 ? null : random.Next(3),
            random.NextDouble() / 2, TimeSpan.FromMilliseconds(random.Next(50, 2_000))))];
    }
}
