namespace AkkaRaft.Tests.Groups.Archive;

/// <summary>Folds across the step that moves a state from fields to tables.</summary>
public sealed class MigratedFoldTests
{
    [Fact, Slow]
    public async Task A_throw_in_fields_does_not_hide_a_later_one_of_the_same_term()
    {
        await using var group =
            new ArchivedCluster(3, "akka.raft { on-handler-error = fail-command, state-check = off }");
        group.Plan = group.Plan with { Keep = 100 };
        await Task.WhenAll(group.Start<InTables>(1, 2), group.Start<Tally>(3));
        await group.Cluster.Lead(1);
        await group.Archived();
        var bases = group.Backups;
        await Should.ThrowAsync<CommandFailedException>(group.Propose(new Increase(13)));
        await group.Stop(3);
        await group.Start<InTables>(3);
        await Eventually.Holds("the migration",
            async () => (await group.Cluster.Groups[1].GetStatus()).Upgrade?.MachineVersion == 2);
        var increased = await group.Propose(new Increase(1));
        await group.Archived();
        foreach (var node in (int[])[3, 2, 1]) await group.Stop(node);
        foreach (var later in group.Backups.Except(bases)) File.Delete(later);

        var result = await group.Fold<Strict>(RaftRestorePoint.At(increased));

        result.Warnings.ShouldContain(warning => warning.Contains("Increases are off"));
    }

    class InTables : TableStateMachine
    {
        long _value;

        public InTables() : base(since: 2)
        {
            var value = Cell<long>("value");
            Version(2, () => value.Value = _value);
            Command<Increase>(increase =>
                increase.By == 13 ? throw new InvalidOperationException("13") : _value += increase.By);
            Command<Increase>(increase => value.Value += AmountOf(increase), since: 2);
            Query<HowMany>(_ => value.Value);
            Snapshot(() => _value, saved => _value = saved);
        }

        protected virtual long AmountOf(Increase increase) => increase.By;
    }

    sealed class Strict : InTables
    {
        protected override long AmountOf(Increase increase) =>
            throw new InvalidOperationException("Increases are off");
    }
}
