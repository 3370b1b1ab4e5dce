using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>Runs a deterministic machine in a group of a given format.</summary>
internal static class Replicated
{
    /// <summary>Whether a handler can store the value.</summary>
    public static bool Stores<T>(Func<T> value, int format)
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new Machine<T>(value),
            Settings = settings => settings.WithMaxFormat(format),
        });
        cluster.Start();
        cluster.RunFor(5.Seconds());
        cluster.RunUntil(Converged);
        return (bool)cluster.SendUntilDone(new Work()).Result!.Output!;
    }

    sealed class Machine<T> : TableStateMachine
    {
        public Machine(Func<T> value)
        {
            var rows = Table<int, T>("rows");
            Command((Work _) => Record.Exception(() => rows[0] = value()) is null);
        }
    }
}
