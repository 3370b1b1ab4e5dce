using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>Keys of a table that a query has read, whether or not they had rows. An index is a table too.</summary>
internal readonly record struct ReadRange(string Table, byte[] From, byte[] To);

/// <summary>What an answer depends on. It stays the same until a committed write touches one of the ranges.</summary>
internal sealed record ReadSet(IReadOnlyList<ReadRange> Ranges)
{
    /// <summary>For an answer that any entry may change.</summary>
    public static readonly ReadSet Everything = new([]) { IsEverything = true };

    public bool IsEverything { get; private init; }
}

/// <summary>A committed write to a table.</summary>
/// <param name="Table">The table's name.</param>
/// <param name="Row">A row with the key that was put or removed; the default if the table was cleared.</param>
internal readonly record struct WrittenKey(string Table, Row Row);
