using static AkkaRaft.TestSupport.Entries;

namespace AkkaRaft.Tests.Consensus.Paper;

/// <summary>Outside of Raft: the log of a survivor after its majority is permanently lost.</summary>
public sealed class QuorumLossRules
{
    const ulong Mark = 0xfeed;

    static readonly DateTimeOffset Now = Epoch.AddHours(1);

    [Fact]
    public void The_survivor_is_the_only_voter_and_other_survivors_rejoin_as_new_members()
    {
        var state = State(Members(5), "1 1 2", term: 7);

        var entry = ManualRecovery.Plan(state, [Id(2), Id(4)], Mark, Now);

        entry.Id.ShouldBe(new EntryId(new LogIndex(4), new Term(7 + ManualRecovery.TermsAhead)), "far ahead of what the lost ones may reach among themselves");
        var voter = entry.Configuration.Voters.ShouldHaveSingleItem();
        (voter.Id, voter.Storage).ShouldBe((Id(2), StorageOf(2)));
        var learner = entry.Configuration.Learners.ShouldHaveSingleItem();
        (learner.Id, learner.Storage, learner.PromoteWhenCaughtUp).ShouldBe((Id(4), null, true));
        entry.Configuration.Members.Length.ShouldBe(2);
        entry.Configuration.RecoveryEpoch.ShouldBe(Mark);
    }

    /// <summary>Raft 6.</summary>
    [Fact]
    public void A_joint_configuration_is_left_behind()
    {
        var joint = Members(3).Enter(new Configuration(Members(3).Voters.Skip(1), [new Member(Id(9), "host:9")]));
        var state = State(joint, "1", term: 1);

        var plan = ManualRecovery.Plan(state, [Id(2)], Mark, Now).Configuration;

        plan.IsJoint.ShouldBeFalse();
        plan.Voters.ShouldHaveSingleItem().Id.ShouldBe(Id(2));
    }

    [Fact]
    public void The_time_of_the_log_never_decreases()
    {
        var state = State(Members(3), "1 1", term: 1);

        ManualRecovery.Plan(state, [Id(2)], Mark, Epoch.AddHours(-1)).Time.ShouldBe(Epoch);
    }

    [Theory]
    [InlineData("4", "is not among the survivors")]
    [InlineData("2,9", "Node 9 is not a member")]
    public void Survivors_that_cannot_be_are_refused_by_name(string survivors, string why)
    {
        var state = State(Members(5), "1", term: 1);

        Should.Throw<ArgumentException>(() => ManualRecovery.Plan(state, [.. survivors.Split(',').Select(id => new NodeId(id))], Mark, Now)).Message.ShouldContain(why);
    }

    [Fact]
    public void A_node_that_is_not_a_member_by_its_own_log_is_not_a_survivor()
    {
        var state = State(new Configuration(Members(3).Voters.Where(voter => voter.Id != Id(2))), "1", term: 1);

        Should.Throw<ArgumentException>(() => ManualRecovery.Plan(state, [Id(2)], Mark, Now)).Message.ShouldContain("not a member of the group");
    }

    [Fact]
    public void Every_later_configuration_keeps_the_recovery_epoch()
    {
        var now = new Configuration(Members(2).Voters) { RecoveryEpoch = Mark };

        var joint = now.Enter(Members(5), stay: true);

        joint.RecoveryEpoch.ShouldBe(Mark);
        joint.Leave().RecoveryEpoch.ShouldBe(Mark);
        joint.With(member => member with { PromoteWhenCaughtUp = true }).RecoveryEpoch.ShouldBe(Mark);
        now.ShouldNotBe(new Configuration(Members(2).Voters));
        now.Fingerprint.ShouldNotBe(new Configuration(Members(2).Voters).Fingerprint, "founders that were restored are not those that begin with nothing");
    }

    static Configuration Members(int count) => new(Enumerable.Range(1, count).Select(node => new Member(Id(node), $"host:{node}") { Storage = StorageOf(node) }));

    static NodeId Id(int number) => Entries.Node(number);

    static StorageId StorageOf(int node) => new($"{node:x32}");

    static NodeState State(Configuration configuration, string log, long term) => new(
        Id(2), new CoreOptions(), new RecoveredState(new Term(term), null, configuration, Log(log)) { Storage = StorageOf(2) }, 1, new Instant(TimeSpan.Zero, Epoch));
}
