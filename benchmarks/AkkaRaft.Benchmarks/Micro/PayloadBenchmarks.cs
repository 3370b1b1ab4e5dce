using AkkaRaft.Consensus;
using BenchmarkDotNet.Attributes;

namespace AkkaRaft.Benchmarks.Micro;

/// <summary>A command's checksum, which its proposer and each decoding node compute.</summary>
public class PayloadBenchmarks
{
    byte[] _bytes = [];

    /// <summary>Bytes: a small command, a page, and the largest by default.</summary>
    [Params(256, 4096, 65536)]
    public int Size { get; set; }

    [GlobalSetup]
    public void Setup()
    {
        _bytes = new byte[Size];
        new Random(1).NextBytes(_bytes);
    }

    [Benchmark]
    public uint MakeWithChecksum() => new Payload(7462, "benchmark", _bytes).Checksum;
}
