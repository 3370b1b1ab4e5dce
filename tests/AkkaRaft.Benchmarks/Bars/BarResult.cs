namespace AkkaRaft.Benchmarks.Bars;

/// <summary><c>Met</c> is null for a figure without a goal.</summary>
internal sealed record BarResult(string Work, string Bar, string Seen, bool? Met);
