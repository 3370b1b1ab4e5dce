using AkkaRaft.Serialization;

namespace AkkaRaft.Node;

/// <summary>
/// A leadership's way into the log, for clients' commands and for its own entries. It is one of two paths:
/// <see cref="EvaluatedWrites"/> in a transactional group, and <see cref="LoggedWrites"/> in a deterministic one.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="acceptance">Decides which commands the group takes.</param>
/// <param name="evaluated">The path of a transactional group.</param>
/// <param name="logged">The path until the group switches to transactions; null if it has.</param>
internal sealed class LeaderWrites(ActiveNode node, CommandAcceptance acceptance, EvaluatedWrites evaluated,
    LoggedWrites? logged)
{
    LoggedWrites? _logged = logged;
    bool _hasEnded;

    public EvaluatedWrites Evaluated => evaluated;

    /// <summary>Whether the group is transactional, or this leader has proposed the switch.</summary>
    public bool AreEvaluated => _logged is null;

    /// <summary>False during a transfer, in which the log must not grow, and after the leadership's end.</summary>
    public bool MayPropose => !_hasEnded && node.State.Leadership is { Transfer: null };

    /// <summary>Takes over the commands that clients have sent since the last flush.</summary>
    public void Flush()
    {
        // They then stay in their queue, until it is known who leads.
        if (!MayPropose) return;
        if (_logged is { } path) path.Flush();
        else evaluated.Flush();
    }

    /// <summary>Starts the next evaluation, or appends the next fragments of a large command.</summary>
    public void Advance()
    {
        if (_logged is { } path) path.Advance();
        else evaluated.Advance();
    }

    /// <summary>
    /// Proposes notes, the leader's own entries. No limit applies. If the last one is appended, all are; if it is
    /// refused, some before it may have been appended.
    /// </summary>
    /// <param name="notes">At least one.</param>
    /// <param name="onDecided">Gets the last appended entry, or null after a refusal. It may run at once.</param>
    public void Propose(IReadOnlyList<MachineNote> notes, Action<EntryId?> onDecided)
    {
        if (_hasEnded) onDecided(null);
        else if (_logged is { } path) path.Propose(notes, onDecided);
        else evaluated.Propose(notes, onDecided);
    }

    /// <summary>Proposes an agreement. One that switches the group to transactions changes the path.</summary>
    public void Propose(Capabilities gained)
    {
        if (_logged is not { } path)
        {
            evaluated.Propose(gained);
            return;
        }

        // No handler may run at apply after this entry, so whatever is proposed from now on must be evaluated.
        if (gained.IsTransactional)
        {
            _logged = null;
            evaluated.TakeOver(path.HandOver());
        }

        path.Propose(gained);
    }

    /// <summary>Checks a command that the leader itself has made, as a client's is checked.</summary>
    public AcceptedCommand Accept(Payload command, DecodedPayload decoded) =>
        AreEvaluated ? acceptance.ForEvaluation(command, decoded) : acceptance.ForAllMembers(command, decoded);

    public void End()
    {
        _hasEnded = true;
        _logged?.End();
        evaluated.End();
    }
}
