namespace AkkaRaft.Hosting.Starting;

/// <summary>A marker service: if it is registered, each group of the host is a single node in memory.</summary>
internal sealed class InMemoryRaft;
