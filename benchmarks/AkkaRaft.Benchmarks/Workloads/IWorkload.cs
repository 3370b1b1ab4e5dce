namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The data, the inputs and the consistency conditions of a workload, for one store.</summary>
internal interface IWorkload
{
    /// <summary>The name of its state machine, and of its SQL script.</summary>
    string Name { get; }

    /// <summary>The number of branches or warehouses.</summary>
    int Scale { get; }

    /// <summary>The commands that fill the tables, in any order.</summary>
    IEnumerable<object> Population();

    Task Transact(RaftClient client);

    /// <summary>A random transaction as a call of a function of the SQL script.</summary>
    (string Sql, int[] Arguments) NextCall();

    /// <summary>Checks the state at rest, and that it has each acknowledged command exactly once.</summary>
    /// <returns>The violations.</returns>
    Task<List<string>> Check(RaftClient client);
}
