using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// The write path of a deterministic group: a command itself is the entry, and each node runs its handler when it
/// applies that entry.
/// </summary>
internal sealed class LoggedWrites(NodeContext context, ActiveNode node, ProposalQueue proposals, PendingWrites writes,
    WaitingProposals waiting, ProposalBudget budget, CommandAcceptance acceptance, DeterministicReplica deterministic)
{
    readonly ApplyWindow _window = writes.OpenWindow();
    readonly FragmentFeed _fragments = new(context, node, proposals, writes, budget);
    readonly Stack<(PendingRequest Request, ClientReply Reply)> _refused = [];

    /// <summary>Appends the buffered commands that fit into the <see cref="ApplyWindow"/>.</summary>
    public void Flush()
    {
        var now = context.Monotonic;
        while (NextToAppend(now) is { } next)
        {
            if (Prepare(next) is { } refusal)
            {
                _refused.Push((next.Request!, refusal));
            }
            else if (_fragments.Takes(next.Proposal))
            {
                _fragments.Add(next.Proposal);
            }
            else
            {
                deterministic.AddFailureRecords();
                proposals.Add([next.Proposal], writes);
            }
        }

        // Only now: a refusal makes room in the window, which is for the next flush.
        while (_refused.TryPop(out var refused)) writes.Refuse(refused.Request, refused.Reply);
        proposals.Submit();
    }

    public void Advance() => _fragments.Advance();

    /// <inheritdoc cref="ProposalQueue.Propose" />
    public void Propose(IReadOnlyList<MachineNote> notes, Action<EntryId?> onDecided) =>
        proposals.Propose(notes, onDecided);

    public void Propose(Capabilities gained)
    {
        proposals.Add(new Proposal { Agreement = gained });
        proposals.Submit();
    }

    /// <summary>Ends this path. Fragments that are in the log without their command's entry have no effect.</summary>
    /// <returns>The large commands that are not completely appended.</returns>
    public List<Proposal> HandOver()
    {
        writes.CloseWindow();
        return _fragments.TakeAll();
    }

    public void End()
    {
        foreach (var large in HandOver()) writes.OnRefused(large.ProposalId, RequestRefusal.NotLeader);
    }

    /// <summary>Takes the next write out of its queue. From here on, it cannot be withdrawn.</summary>
    WaitingProposal? NextToAppend(TimeSpan now)
    {
        if (waiting.Openings.BufferedCount > 0) return waiting.Openings.TakeBuffered();
        while (waiting.Commands.NextBuffered is { Request: { } request } && _window.HasRoomFor(request))
        {
            var next = waiting.Commands.TakeBuffered();
            if (!request.TryBegin(now)) continue;
            _window.Enter(request);
            return next;
        }

        return null;
    }

    /// <summary>Re-encodes a command so that all members can read it.</summary>
    /// <returns>Its refusal, if the group does not accept it.</returns>
    ClientReply? Prepare(WaitingProposal write)
    {
        if (write is not { Proposal.Command: { } command, Request: { } request }) return null;
        // Only an evaluation reads an idempotency key or an edit of a row. No node could apply such an entry.
        if (command.SerializerId == IdempotentPayload.Id) return RefusalOfKey(request);
        if (RowEditFormat.Is(command)) return request.Refusal(ClientOutcome.Rejected, RowEditor.NotTransactional);
        if (write.Proposal.IsOrdered && !node.State.LastMoment.Rules.OrdersCommands)
            return request.Refusal(Redirection.NoOrder.ToOutcome(),
                $"The group of node {context.Id} cannot order commands yet. The command was not appended.");

        var (encoded, whyNot) = acceptance.ForAllMembers(command, request.Decoded);
        if (encoded is null) return request.Refusal(ClientOutcome.NotAgreed, QuotedError.Short(whyNot!));
        if (ReferenceEquals(encoded, command)) return null;
        // This node must apply what the other members decode from the new bytes.
        request.Decoded = default;
        write.Proposal = write.Proposal with { Command = encoded };
        return null;
    }

    ClientReply RefusalOfKey(PendingRequest request)
    {
        if (acceptance.WhyNotIdempotentYet() is { } notYet) return request.Refusal(ClientOutcome.NotAgreed, notYet);
        return request.Refusal(ClientOutcome.Rejected, IdempotencyFailures.Unsupported)
            with { IsIdempotencyUnsupported = true };
    }
}
