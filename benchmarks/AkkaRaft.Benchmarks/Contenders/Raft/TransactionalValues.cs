namespace AkkaRaft.Benchmarks.Contenders.Raft;

/// <summary><see cref="ValueMachine"/> as the kind of machine that the manual teaches.</summary>
internal sealed class TransactionalValues : TransactionalStateMachine
{
    public const string Name = "transactional";

    public TransactionalValues()
    {
        var values = Table<int, StoredBytes>("values");
        Command<PutValue>(put => { values[put.Key] = new StoredBytes(put.Value); });
        Query<GetValue, StoredBytes>(get => values.GetValueOrDefault(get.Key) ?? new StoredBytes(default));
    }
}
