using AkkaRaft.Consensus;
using BenchmarkDotNet.Attributes;

namespace AkkaRaft.Benchmarks.Micro;

/// <summary>The index that a majority has stored, as for each acknowledgement.</summary>
[MemoryDiagnoser]
public class QuorumBenchmarks
{
    readonly Dictionary<NodeId, LogIndex> _matched = [];
    MajorityQuorum _quorum = new([]);

    [Params(3, 5, 7)]
    public int Voters { get; set; }

    [GlobalSetup]
    public void Setup()
    {
        var voters = Enumerable.Range(1, Voters).Select(number => NodeId.Parse($"{number}")).ToList();
        _quorum = new MajorityQuorum([.. voters]);
        // All different and out of order, so that sorting has work.
        for (var i = 0; i < voters.Count; i++) _matched[voters[i]] = new LogIndex(1000 + i * 37 % voters.Count);
    }

    [Benchmark]
    public long ReachedByMajority() => _quorum.ReachedByMajority(node => _matched[node], LogIndex.Zero).Value;
}
