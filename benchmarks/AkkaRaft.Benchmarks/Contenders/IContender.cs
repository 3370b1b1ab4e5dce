namespace AkkaRaft.Benchmarks.Contenders;

internal interface IContender
{
    /// <summary>One word, for the command line and the files.</summary>
    string Name { get; }

    string Title { get; }

    string Durability { get; }

    /// <summary>Whether its reads trust clocks, and so save the round trip of a linearizable read.</summary>
    bool ReadsByLease => false;

    /// <summary>Null if it can run here; else what is missing, and how it was looked for.</summary>
    Task<string?> WhyMissing();

    /// <summary>Waits until the nodes serve. <paramref name="folder"/> is empty and on the measured disk.</summary>
    Task<IContenderCluster> Start(string folder, int nodes);

    Task<IStoreClient> Connect(string endpoints);
}

internal interface IContenderCluster : IAsyncDisposable
{
    /// <summary>Without spaces.</summary>
    string Endpoints { get; }

    /// <summary>A killed node keeps its index.</summary>
    IReadOnlyList<int> ProcessIds { get; }

    /// <summary>Waits until there is a leader.</summary>
    Task<int> Leader();

    /// <summary>kill -9.</summary>
    void Kill(int node);

    /// <summary>SIGSTOP: idle nodes use the machine, too.</summary>
    void Pause();

    /// <summary>SIGCONT. The nodes may need an election before they serve.</summary>
    void Resume();

    Task Restart(int node);
}

/// <summary>Used from many threads at once.</summary>
internal interface IStoreClient : IAsyncDisposable
{
    /// <summary>
    /// Completes when the write is acknowledged; then <paramref name="value"/> may be reused. Looks for another leader
    /// if the store expects that of clients.
    /// </summary>
    Task Write(int key, ReadOnlyMemory<byte> value);

    /// <summary>Linearizable.</summary>
    Task Read(int key);
}
