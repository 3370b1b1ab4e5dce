namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The data, the inputs and the consistency conditions of a workload, for one store.</summary>
internal interface IWorkload
{
    /// <summary>The name of its state machine.</summary>
    string Machine { get; }

    /// <summary>The commands that fill the tables, in any order.</summary>
    IEnumerable<object> Population();

    Task Transact(RaftClient client);

    /// <summary>Checks the state at rest, and that it has each acknowledged command exactly once.</summary>
    /// <returns>The violations.</returns>
    Task<List<string>> Check(RaftClient client);
}

/// <summary>A workload that also runs on PostgreSQL, and on dictionaries.</summary>
internal interface ITpcWorkload : IWorkload
{
    /// <summary>The name of its SQL script, and of its floor.</summary>
    string Name { get; }

    /// <summary>The number of branches or warehouses.</summary>
    int Scale { get; }

    /// <summary>A random transaction as a command or a query.</summary>
    object NextRequest();

    /// <summary>A random transaction as a call of a function of the SQL script.</summary>
    (string Sql, int[] Arguments) NextCall();
}
