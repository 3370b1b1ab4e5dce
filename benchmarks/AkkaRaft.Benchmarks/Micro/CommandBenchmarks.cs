using AkkaRaft.Consensus;
using AkkaRaft.Serialization;
using Akka.Actor;
using BenchmarkDotNet.Attributes;

namespace AkkaRaft.Benchmarks.Micro;

/// <summary>By Hyperion, as in the first formats, and as JSON.</summary>
[MemoryDiagnoser]
public class CommandBenchmarks
{
    public sealed record PlaceOrder(string Article, decimal Price, int Pieces, Guid Id, DateTimeOffset At);

    static readonly PlaceOrder Command = new(
        "bolt", 12.50m, 3, new Guid("00112233-4455-6677-8899-aabbccddeeff"),
        new DateTimeOffset(2026, 1, 2, 3, 4, 5, 678, TimeSpan.Zero));

    ActorSystem? _system;
    PayloadCodec _codec = null!;
    Payload _written = null!;

    [Params(Formats.First, (int)Formats.Upgrades)]
    public int Format { get; set; }

    [GlobalSetup]
    public void Setup()
    {
        _system = ActorSystem.Create("benchmark");
        PayloadTypes.Get(_system).Register<PlaceOrder>();
        _codec = PayloadCodec.Get(_system);
        _written = (Payload)Write();
        Console.WriteLine($"// Format {Format}: {_written.Bytes.Length} bytes");
    }

    [GlobalCleanup]
    public void Cleanup() => _system?.Terminate().Wait();

    [Benchmark]
    public object Write() => _codec.Encode(Command, Format);

    [Benchmark]
    public object Read() => _codec.Decode(_written);
}
