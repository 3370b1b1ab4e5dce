using CsCheck;
using static AkkaRaft.Node.PlacementReason;

namespace AkkaRaft.Tests.Node;

public sealed class PlacementPolicyTests
{
    static readonly LeaderFacts Well = new() { MayRebalance = true, GroupsLed = 1 };
    static readonly LeaderFacts Suspect = Well with { IsSuspect = true };
    static readonly LeaderFacts Stalled = Well with { IsStalled = true };
    static readonly LeaderFacts InStandby = Well with { IsInStandby = true };
    static readonly LeaderFacts Unfit = InStandby with { OthersMayMigrate = true };
    static readonly LeaderFacts Skewed = Well with { HasWrongClock = true };
    static readonly LeaderFacts Loaded = Well with { GroupsLed = 3 };

    static readonly MemberFacts A = Fit("a");
    static readonly MemberFacts B = Fit("b");
    static readonly MemberFacts Preferred = B with { Priority = 1 };

    static readonly Dictionary<string, (LeaderFacts Leader, MemberFacts[] Members, Handover? Expected)> Table = new()
    {
        ["all is well"] = (Well, [A, B], null),

        ["suspect: the best member"] = (Suspect, [A, Preferred], new(A.Id, SuspectState)),
        ["suspect outranks a stall"] = (Suspect with { IsStalled = true }, [A], new(A.Id, SuspectState)),
        ["suspect, and busy"] = (Suspect with { IsBusy = true }, [A], new(A.Id, SuspectState)),
        ["suspect, and alone"] = (Suspect, [], null),
        ["stalled: even an unfit member"] = (Stalled, [A with { IsFit = false }], new(A.Id, Stall)),
        ["stalled: no silent member"] = (Stalled, [A with { HasAnswered = false }], null),

        ["standby: one that serves"] =
            (Unfit, [A with { State = BuildState.Standby }, B], new(B.Id, PlacementReason.Standby)),
        ["standby: one that may migrate"] =
            (Unfit, [A with { State = BuildState.Standby }], new(A.Id, PlacementReason.Standby)),
        ["standby: none that would wait too"] = (InStandby, [Preferred with { State = BuildState.Standby }], null),
        ["standby: none without a handshake"] = (InStandby, [A with { State = null }], null),

        ["build: before the clock"] = (Skewed with { NeedsBuildOf = B.Id }, [A, B], new(B.Id, NeededBuild)),
        ["build: after serving"] = (Stalled with { NeedsBuildOf = B.Id }, [A, B], new(A.Id, Stall)),

        ["clock: before priority"] = (Skewed, [A, Preferred], new(A.Id, WrongClock)),
        ["clock: only a known one"] = (Skewed, [A with { HasRightClock = false }, B], new(B.Id, WrongClock)),
        ["clock: only a fit member"] = (Skewed, [A with { IsFit = false }], null),
        ["clock: none in standby"] = (Skewed, [A with { State = BuildState.Standby }], null),
        ["clock: not while busy"] = (Skewed with { IsBusy = true }, [A], null),
        ["clock: another build"] = (Skewed, [A with { RunsSameBuild = false }], new(A.Id, WrongClock)),
        ["clock: handed back, so this build"] =
            (Skewed with { WasHandedBack = true }, [A with { RunsSameBuild = false }, B], new(B.Id, WrongClock)),

        ["priority"] = (Well, [A, Preferred], new(B.Id, Priority)),
        ["priority: before load"] = (Loaded, [A, Preferred with { GroupsLed = 9 }], new(B.Id, Priority)),
        ["priority: awaits its target"] = (Loaded, [A, Preferred with { IsSettled = false }], null),
        ["priority: only this build"] = (Well, [Preferred with { RunsSameBuild = false }], null),
        ["priority: not while held"] = (Well with { MayRebalance = false }, [Preferred], null),
        ["priority: not while busy"] = (Well with { IsBusy = true }, [Preferred], null),

        ["load: the least busy"] = (Loaded, [A, B with { GroupsLed = 0 }], new(B.Id, Load)),
        ["load: a difference of one"] = (Loaded, [A with { GroupsLed = 2 }], null),
        ["load: no lower priority"] = (Loaded with { Priority = 1 }, [A], null),
        ["load: no drained process"] = (Loaded, [A with { GroupsLed = null }], null),
    };

    static readonly Gen<Voter> Voters = Gen.Select(
        Gen.Enum<Trouble>(), Gen.Bool, Gen.Bool, Gen.Int[0, 2], Gen.Int[0, 4],
        (trouble, isNew, isSkewed, priority, others) => new Voter(trouble, isNew, isSkewed, priority, others));

    enum Trouble
    {
        None,
        Backlog,
        UnknownClock,
        Suspect,
        Stalled,
        Standby,
        ReadyToMigrate,
    }

    public static TheoryData<string> Rows => [.. Table.Keys];

    [Theory, MemberData(nameof(Rows))]
    public void The_first_rule_that_applies_decides(string row)
    {
        var (leader, members, expected) = Table[row];

        PlacementPolicy.Decide(leader, members).ShouldBe(expected);
    }

    [Fact]
    public void Once_the_facts_stop_changing_the_leadership_stops_moving() =>
        Gen.Select(Voters.Array[2, 7], Gen.Bool).Sample((voters, needsNewBuild) =>
        {
            var group = new Voting(voters, needsNewBuild);

            var moves = 0;
            while (group.TryMove()) (++moves).ShouldBeLessThanOrEqualTo(4 * voters.Length);

            if (voters.Any(voter => voter.Serves)) group.Leader.MayLead.ShouldBeTrue();
        }, iter: 20_000);

    static MemberFacts Fit(string id) => new(new NodeId(id))
    {
        HasAnswered = true,
        State = BuildState.Serves,
        IsFit = true,
        HasRightClock = true,
        RunsSameBuild = true,
        IsSettled = true,
        GroupsLed = 1,
    };

    sealed record Voter(Trouble Trouble, bool IsNew, bool IsSkewed, int Priority, int OtherGroups)
    {
        public bool Serves => Trouble is Trouble.None or Trouble.Backlog or Trouble.UnknownClock;

        /// <summary>Whether it reports a healthy machine.</summary>
        public bool MayLead => Serves || Trouble == Trouble.ReadyToMigrate;
    }

    /// <summary>Voters whose facts never change. The first one leads first, and no backoff delays a move.</summary>
    sealed class Voting(Voter[] voters, bool needsNewBuild)
    {
        readonly Dictionary<int, PlacementReason> _lastReasons = [];
        int _leader;

        public Voter Leader => voters[_leader];

        public bool TryMove()
        {
            var others = Enumerable.Range(0, voters.Length)
                .Where(node => node != _leader && voters[node].MayLead).ToList();
            var decision = PlacementPolicy.Decide(FactsOfLeader(others), [.. others.Select(FactsOf)]);
            if (decision is not { } handover) return false;
            _lastReasons[_leader] = handover.Because;
            _leader = others.Single(node => IdOf(node) == handover.To);
            return true;
        }

        static NodeId IdOf(int node) => new($"{node}");

        LeaderFacts FactsOfLeader(List<int> others) => new()
        {
            IsSuspect = Leader.Trouble == Trouble.Suspect,
            IsStalled = Leader.Trouble == Trouble.Stalled,
            IsInStandby = Leader.Trouble == Trouble.Standby,
            OthersMayMigrate = true,
            NeedsBuildOf = needsNewBuild && !Leader.IsNew ? NewBuildAmong(others) : null,
            IsBusy = Leader.Trouble == Trouble.ReadyToMigrate,
            HasWrongClock = Leader.IsSkewed,
            WasHandedBack = _lastReasons.GetValueOrDefault(_leader) == WrongClock,
            MayRebalance = true,
            Priority = Leader.Priority,
            GroupsLed = Leader.OtherGroups + 1,
        };

        NodeId? NewBuildAmong(List<int> others) => others
            .Where(node => voters[node] is { IsNew: true, Serves: true, Trouble: not Trouble.Backlog })
            .Select(node => (NodeId?)IdOf(node)).FirstOrDefault();

        MemberFacts FactsOf(int node) => new(IdOf(node))
        {
            HasAnswered = true,
            State = voters[node].Serves ? BuildState.Serves : BuildState.Standby,
            IsFit = voters[node] is { IsSkewed: false, Trouble: not Trouble.Backlog },
            HasRightClock = voters[node] is { IsSkewed: false, Trouble: not Trouble.UnknownClock },
            RunsSameBuild = voters[node].IsNew == Leader.IsNew,
            IsSettled = true,
            Priority = voters[node].Priority,
            GroupsLed = voters[node].OtherGroups,
        };
    }
}
