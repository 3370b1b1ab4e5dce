using System.Collections;

namespace AkkaRaft.Serialization;

/// <summary>Until it is disposed, decides whether this thread may write lazy sequences, such as LINQ queries.</summary>
/// <remarks>
/// A tracked row is serialized when its handler returns. A query in it would be evaluated then, and give what its
/// source has become since: an order would lack the lines of a cart that was emptied.
/// </remarks>
internal readonly ref struct EagerSequences
{
    [ThreadStatic]
    static bool _isRequired;

    readonly bool _outer;

    public EagerSequences(bool isRequired) => (_outer, _isRequired) = (_isRequired, isRequired);

    /// <summary>Checks a sequence that a list stands in for (see <see cref="StandIn"/>).</summary>
    public static void Check(object sequence)
    {
        if (_isRequired && IsLazy(sequence)) throw new LazySequenceException();
    }

    public void Dispose() => _isRequired = _outer;

    // Some queries are lists too, such as Skip over a list. But every query and iterator is its own enumerator.
    static bool IsLazy(object sequence) => sequence is IEnumerator || (sequence is not ICollection
        && !sequence.GetType().GetInterfaces().Any(one =>
            one.Definition() == typeof(ICollection<>) || one.Definition() == typeof(IReadOnlyCollection<>)));

    sealed class LazySequenceException : MemberPathException
    {
        public override string Message =>
            $"{(Path is [var (_, member), ..] ? MemberAdvice.NameOf(member) : "it")} holds a LINQ query or another "
            + "lazy sequence, which a tracked row would evaluate only when the handler returns. Call ToList() on it";
    }
}
