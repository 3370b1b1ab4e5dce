// Each test runs a cluster, which is idle half of the time. More than three at once would compete for the cores.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]
[assembly: TestCollectionOrderer("AkkaRaft.Process.Tests.Support.ClassOrder", "AkkaRaft.Process.Tests")]
