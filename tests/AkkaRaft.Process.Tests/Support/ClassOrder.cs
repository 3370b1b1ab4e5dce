namespace AkkaRaft.Process.Tests.Support;

/// <inheritdoc />
public sealed class ClassOrder() : LongestFirst(
    nameof(ReleasedDataTests), nameof(Members.GrowAndShrinkTests), nameof(Deploy.StatefulSetTests),
    nameof(Leases.ClusterLeaseTests), nameof(Persisting.TwoGroupsTests), nameof(ReleasesTests),
    nameof(MeasuringTests), nameof(LeaderKillTests), nameof(Transactional.ArchivedUpgradeTests));
