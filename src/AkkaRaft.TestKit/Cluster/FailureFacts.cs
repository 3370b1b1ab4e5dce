namespace AkkaRaft.TestKit.Cluster;

/// <summary>The facts from which a failed run's report is built. <c>What</c> may have several lines.</summary>
internal sealed record FailureFacts(string What, TimeSpan At, string ReplayCommand, string Nodes,
    Func<int, IReadOnlyList<string>> LastTrace)
{
    public string Heading(ulong seed, string problem) => string.Create(CultureInfo.InvariantCulture,
        $"Seed {seed}: {problem} at {At.TotalSeconds:0.000000} virtual seconds: {What}\nRepeat it: {ReplayCommand}\n");

    public string Details(int lines)
    {
        var details = new StringBuilder().AppendLine("The nodes:").Append(Nodes);
        details.Append("What happened last (virtual seconds, host, role, term, commit, actor <- message):");
        foreach (var line in LastTrace(lines)) details.AppendLine().Append("  ").Append(line);
        return details.ToString();
    }
}
