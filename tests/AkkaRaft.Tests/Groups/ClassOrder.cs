[assembly: TestCollectionOrderer("AkkaRaft.Tests.Groups.ClassOrder", "AkkaRaft.Tests")]

namespace AkkaRaft.Tests.Groups;

/// <inheritdoc />
public sealed class ClassOrder() : LongestFirst(nameof(FatalRunTests), nameof(PostgresOutageTests),
    nameof(UnhealthyMachineTests), nameof(DiskTableTests), nameof(StoppedHandlerTests));
