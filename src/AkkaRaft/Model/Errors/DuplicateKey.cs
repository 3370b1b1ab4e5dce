namespace AkkaRaft;

/// <summary>
/// The <see cref="RequestRefusedException.Detail"/> of a command that a unique index has refused, or the
/// <see cref="CommandFailedException.DuplicateKey"/> of one that has added a table's key again.
/// </summary>
/// <param name="Table">The name of the table.</param>
/// <param name="Index">The name of the index; empty for the table's own key.</param>
public sealed record DuplicateKey(string Table, string Index);
