namespace AkkaRaft.Benchmarks.Contenders.Raft;

/// <summary><see cref="ValueMachine"/> with a table. It can throw for every tenth key, after its write.</summary>
internal class TableMachine : TableStateMachine
{
    public const string Name = "tables";
    public const string Throwing = "throwing";

    public TableMachine(bool throws)
    {
        var values = Table<int, StoredBytes>("values");
        Command<PutValue>(put =>
        {
            values[put.Key] = new StoredBytes(put.Value);
            if (throws && put.Key % 10 == 0) throw new InvalidOperationException("This key is not allowed.");
        });
        Query<GetValue, StoredBytes>(get => values.GetValueOrDefault(get.Key) ?? new StoredBytes(default));
    }
}
