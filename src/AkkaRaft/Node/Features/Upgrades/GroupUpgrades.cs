using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// A leader's part in a rolling upgrade: it appends an "agreement", an entry with the command types and state machine
/// version that all members support, and proposes only commands that all can apply.
/// </summary>
internal sealed class GroupUpgrades(NodeContext context, ActiveNode node, Agreement agreement, PeerLinks peers,
    ProposalQueue proposals, TransferRequests transfers, BuildHandover handover, LeaderMigration migration,
    Standby standby, LeaderPlacement placement) : INodeFeature
{
    readonly KeyRecorder _keys = new(context);

    public BuildHandover Handover => handover;

    public bool HandlersRunOnLeader => agreement.HandlersRunOnLeader;

    /// <summary>A new leader knows earlier agreements once it has applied its first entry.</summary>
    bool KnowsTheLog => node.State is not { Leadership: { } leader } state || state.Applied >= leader.FirstIndex;

    /// <summary>New commands and versions may use what the next format brings, so the switch comes first.</summary>
    bool AwaitsFormat => FormatSwitch.IsPending(node.State);

    /// <summary>
    /// The steps of the versions that are agreed here run on each node. That ends with the switch to transactions:
    /// later versions belong to <see cref="LeaderMigration"/>.
    /// </summary>
    int MaxVersion => agreement.IsTransactional ? agreement.Version
        : Math.Max(agreement.Version, agreement.TransactionsSince ?? int.MaxValue);

    public void Start() => context.Machine.Version = agreement.Mine.Version;

    public void OnApplied(EntriesApplied applied)
    {
        (agreement.Agreed, agreement.IsTransactional) = (applied.Agreed, applied.IsTransactional);
        _keys.OnApplied(applied.Keys);
    }

    // A timer may write a new table before the next tick.
    public void AfterMessage()
    {
        if (agreement.Agreed is not null && _keys.IsDue(node.State)) Agree();
    }

    public void OnRestored(SnapshotRestored restored) =>
        (agreement.Agreed, agreement.IsTransactional) = (restored.Agreed, restored.IsTransactional);

    public void OnTick() => Agree();

    /// <summary>On a leader, proposes an agreement if all members have gained a capability, or keys are new.</summary>
    public void Agree()
    {
        if (node.State is not { Role: RaftRole.Leader } state) return;
        foreach (var member in agreement.Unannounced(state.Configuration))
            peers.RequestHandshake(member, context.Now.Monotonic, context.Self);
        if (transfers.HoldsRequests || !KnowsTheLog || AwaitsFormat) return;
        // A build in standby must leave no trace, such as the keys of its new tables.
        if (migration.IsUnderWay || context.Machine.Fitness.IsStandby) return;
        var gained = agreement.ToPropose(state.Configuration, state.Term,
            proposals.Evaluates ? agreement.Version : MaxVersion);
        // The first agreement must list the commands, because from then on the group accepts no others.
        if ((gained ?? agreement.Agreed) is not null) gained = _keys.AddTo(gained, state);
        if (gained is null) return;
        proposals.Add(new Proposal { Agreement = gained });
        proposals.Submit();
    }

    public bool AwaitsAgreement => !KnowsTheLog || migration.IsUnderWay || (context.Machine.Fitness.IsStandby
        && node.State.Role == RaftRole.Leader && (!standby.IsStuck || placement.HasSuccessorOfStandby));

    /// <summary>Rewrites the command so that members with other versions of the application read the same.</summary>
    public (Payload? Command, string? WhyNot) ForAllMembers(Payload command, DecodedPayload decoded)
    {
        var (members, type) = (node.State.Configuration, decoded.Value.GetType());
        if (context.Machine.Fitness.IsStandby)
            return (null, "This command was definitely not applied. No node can serve, and the leader, node "
                + $"{context.Id}, is in standby, because {standby.WhyRefused}.");
        // In format 6, the first entry after the recovery of an empty log did not make a group transactional.
        if (agreement.HandlersRunOnLeader && !proposals.Evaluates)
            return (null, "The group is not transactional yet: it switches when all members are up. This command was "
                + "definitely not applied. Start the other members, or remove them.");
        // Only the leader runs a transactional group's commands, and no other member ever reads them.
        if (!proposals.Evaluates && !agreement.Accepts(type, members))
        {
            var whyNot = agreement.WhyNot(type, members);
            if (whyNot is null && AwaitsFormat)
                whyNot = $"The group does not take commands of type {type} yet: {FormatSwitch.HeldUp(node.State)
                    ?? "it is switching to a newer format"}. This one was definitely not applied. Try again.";
            if (whyNot is not null) return (null, whyNot);
        }

        if (decoded.Unknown is [var unknown, ..]) return (null, agreement.WhyNot(unknown, members));
        if (proposals.Evaluates) return (command, null);
        var (codec, format) = (context.Options.Codec, node.State.LastMoment.Format);
        var readers = agreement.ReadersIn(members);
        var areAlike = !decoded.IsOfOtherVersion && codec.AreAlike(type, readers, format);
        try
        {
            var written = areAlike
                ? codec.Rewrite(command, Largest)
                : codec.Encode(decoded.Value, readers, format);
            return written.Bytes.Length <= Largest ? (written, null) : (null,
                $"The command has {written.Bytes.Length} bytes in the form that all nodes read; the limit is "
                + $"{Largest}. This one was definitely not applied. Send less at a time, or try again when all nodes "
                + "have one version.");
        }
        catch (PayloadUnreadableException cause)
        {
            // Rewriting decodes the command again, and a converter that succeeded at admission may fail now.
            return (null, cause.Message);
        }
        catch (PayloadUnwritableException unreadable)
        {
            return (null, areAlike
                ? $"{UserErrors.MessageOf(unreadable.InnerException ?? unreadable)}. This {type} was definitely not "
                    + "applied."
                : agreement.WhyNotThisOne(type, members, unreadable));
        }
    }

    int Largest => context.Settings.LargestRequest;

    public string? WhyNotYet(Payload command) => agreement.WhyNotYet(command, node.State.Configuration);

    /// <inheritdoc cref="Agreement.WhyNotIdempotentYet" />
    public string? WhyNotIdempotentYet() => agreement.WhyNotIdempotentYet(node.State.Configuration);

    public RaftStatus AddTo(RaftStatus status)
    {
        var state = node.State;
        var format = state.LastMoment.Format;
        List<string> heldUp = [];
        if (state.Role == RaftRole.Leader)
        {
            if (FormatSwitch.HeldUp(state) is { } why) heldUp.Add(why);
            heldUp.AddRange(agreement.Blocked(state.Configuration));
            if (migration.HeldUp is { } waiting) heldUp.Add(waiting);
        }

        var upgrade = new RaftUpgradeStatus(format, agreement.Version)
            { HeldUp = heldUp, IsTransactional = agreement.IsTransactional };
        return status with { Upgrade = upgrade };
    }
}
