namespace AkkaRaft.Process.Tests.Archive;

/// <summary>A storage server on loopback.</summary>
internal interface IStoreServer : IAsyncDisposable
{
    /// <summary>The variables that the manual gives a service, with this server's address and credentials.</summary>
    string VariablesOfManual { get; }

    string LocationOf(string prefix);

    /// <summary>Starts or restarts it, and waits until it stores files.</summary>
    Task Start();
}
