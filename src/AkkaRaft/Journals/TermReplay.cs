using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// Rebuilds a node's identity, term and vote from the term journal's events and their copy, the vote file.
/// </summary>
internal sealed class TermReplay
{
    public NodeIdentity? Identity { get; private set; }

    /// <summary>The newest state in the journal.</summary>
    public TermChanged State { get; private set; } = new(Term.Zero, null);

    /// <summary>The random id of the process start that wrote the newest event.</summary>
    public ulong Start { get; private set; }

    /// <summary>The number of states since the identity was last written.</summary>
    public int Changes { get; private set; }

    public MissingEvents? FirstGap { get; private set; }

    /// <summary>Whether no state follows the last gap, so that the newest vote may be missing.</summary>
    public bool EndsWithGap { get; private set; }

    public void Add(object stored)
    {
        if (stored is IdentityRecorded recorded) (Identity, Start, Changes) = (recorded.Identity, recorded.Start, 0);
        if (stored is TermChanged state)
            (State, Start, Changes, EndsWithGap) = (state, state.Start, Changes + 1, false);
        if (stored is MissingEvents gap) (FirstGap, EndsWithGap) = (FirstGap ?? gap, true);
    }

    /// <summary>The newer state. The journal wins a tie, as the file may get several writes per revision.</summary>
    public TermChanged Newest(VoteCopy? copy) => copy?.State.Revision > State.Revision ? copy.State : State;

    public TermJournalRecovered End(VoteCopy? copy, string? votePath)
    {
        // Each write waits for the previous one, so the file is at most one revision ahead of an intact journal.
        var isOutdated = FirstGap is null && copy?.State.Revision > State.Revision + 1;
        var state = Newest(copy);
        return new TermJournalRecovered(copy?.Identity ?? Identity, state.Term, state.VotedFor)
        {
            Lost = state.Lost, Basis = state.Basis, Floor = state.Floor, Attempts = state.Attempts,
            Fault = isOutdated ? new(JournalKind.Log, FaultType.Corrupt, $"the WAL is older than {votePath}") : null,
            IsLogOutdated = isOutdated,
        };
    }
}
