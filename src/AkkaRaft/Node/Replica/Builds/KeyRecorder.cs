using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Adds the keys of this leader's tables to the group's agreement, so that a build with other keys is refused even if
/// no snapshot has the table (<see cref="StoredKeys"/>).
/// </summary>
internal sealed class KeyRecorder(NodeContext context)
{
    KeyReview? _review;
    (Term Term, KeyReview? Review) _proposed;

    public void OnApplied(KeyReview? review)
    {
        if (review?.Conflict is { } why && why != _review?.Conflict)
            context.Log.Error("node {0}: this build cannot use a table, so requests that need it fail here: {1}.",
                context.Id, why);
        _review = review;
    }

    /// <summary>Whether the leader of this term has keys to propose.</summary>
    public bool IsDue(Term term) =>
        _review?.Unrecorded is not null && !(_proposed.Term == term && ReferenceEquals(_proposed.Review, _review));

    /// <summary>The agreement to propose, with the keys that are due; null if there is nothing to propose.</summary>
    public Capabilities? AddTo(Capabilities? gained, Term term)
    {
        if (!IsDue(term)) return gained;
        _proposed = (term, _review);
        return (gained ?? Capabilities.None).With(_review!.Unrecorded!);
    }
}
