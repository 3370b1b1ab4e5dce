namespace AkkaRaft.StateMachine;

/// <summary>The error for adding a primary key that a table has already.</summary>
/// <remarks>
/// It is a plain <see cref="ArgumentException"/>, because handlers catch that type, and callers and sessions know its
/// name. A mark lets the command's failure say that it is a conflict, and no bug.
/// </remarks>
internal static class DuplicateRows
{
    const string Mark = "AkkaRaft.DuplicateKey";

    public static ArgumentException Error(StoredTable table, ReadOnlySpan<byte> key)
    {
        var error = new ArgumentException($"The table \"{table.Name}\" already has the key {KeyText.Of(key)}.");
        // A second row without an id is the handler's bug, which a conflict would hide.
        if (!table.KeyType!.IsUnsetId(key)) error.Data[Mark] = table.Name;
        return error;
    }

    /// <returns>Null for any other exception.</returns>
    public static RefusalData? RefusalOf(Exception thrown) =>
        thrown.GetType() == typeof(ArgumentException) && thrown.Data[Mark] is string table
            ? RefusalData.OfDuplicateRow(table)
            : null;
}
