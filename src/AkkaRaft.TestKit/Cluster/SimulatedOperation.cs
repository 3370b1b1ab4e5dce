namespace AkkaRaft.TestKit;

/// <summary>A command or query that a test has given to a <see cref="SimulatedCluster"/>.</summary>
public sealed class SimulatedOperation
{
    internal SimulatedOperation(int client, object input, bool isQuery, TimeSpan timeout)
    {
        Client = client;
        Input = input;
        IsQuery = isQuery;
        Timeout = timeout;
    }

    /// <summary>The client's number, from 1.</summary>
    public int Client { get; }

    /// <summary>The command or query.</summary>
    public object Input { get; }

    /// <summary>Whether it is a query.</summary>
    public bool IsQuery { get; }

    /// <summary>How a query reads; null for linearizable at the leader.</summary>
    public SimulatedRead? Read { get; internal init; }

    /// <summary>How long the client tries.</summary>
    public TimeSpan Timeout { get; }

    /// <summary>The outcome; null until the operation has ended.</summary>
    public Operation? Result { get; internal set; }

    /// <summary>The refusal with its status and detail, if the handler has refused the operation.</summary>
    public RequestRefusedException? Refusal { get; internal set; }

    /// <summary>Holds once the operation has ended: <c>cluster.RunUntil(operation.Ended)</c>.</summary>
    public Condition Ended => new("operation.Ended", _ => Result is not null);
}
