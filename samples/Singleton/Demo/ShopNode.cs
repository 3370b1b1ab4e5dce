using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Samples.Singleton.Demo;

/// <summary>A line that a worker has printed. The time is of the monotonic clock, which processes share.</summary>
internal sealed record WorkerWrite(ShopNode Node, string Worker, long Token, long Time);

/// <summary>A process of the sample, and what it has printed.</summary>
internal sealed record ShopNode(int Id, int Port, ChildProcess Child)
{
    public IEnumerable<WorkerWrite> Writes => Child.Output.Lines.Select(line => line.Split(' '))
        .Where(words => words is ["write", _, _, _])
        .Select(words => new WorkerWrite(this, words[1], Number(words[2]), Number(words[3])));

    /// <summary>The workers that have written, and have not stopped since.</summary>
    public IEnumerable<string> Running => Writes.DistinctBy(write => (write.Worker, write.Token))
        .Where(write => !Child.Output.Lines.Contains($"stopped {write.Worker} {write.Token}"))
        .Select(write => write.Worker);

    /// <summary>The rest of the last line about a topic.</summary>
    public string? Last(string topic) => Child.Output.Lines
        .LastOrDefault(line => line.StartsWith($"{topic} ", StringComparison.Ordinal))?[(topic.Length + 1)..];

    public override string ToString() => $"node {Id}";

    static long Number(string text) => long.Parse(text, System.Globalization.CultureInfo.InvariantCulture);
}
