namespace AkkaRaft.TestKit;

public sealed partial class SimulatedCluster
{
    readonly Dictionary<Payload, Payload> _counted = [];

    internal IReadOnlyList<Type> KnownTypes => _options.PayloadTypes;

    /// <summary>Clients cannot name the types of results.</summary>
    internal void TellClientsOfTypes(RaftStateMachine machine)
    {
        foreach (var host in _clientHosts)
            PayloadTypes.Get(host.System!).Codec.Admit(machine.Definition.ResultTypes);
    }

    /// <summary>A command that nodes rewrote in the group's format is the same command.</summary>
    internal void CountAs(Payload anew, Payload command) => _counted.TryAdd(anew, command);

    /// <summary>Waiting cannot help.</summary>
    internal void FailForType(string what) => Fail("unknown type",
        $"{what} In a simulation it is known if the handler is registered with it, as in Command<Reserve, "
        + "Receipt>(...) or Query<Find, Receipt>(...), or if it is named: PayloadTypes = [typeof(Receipt)] in "
        + "ClusterOptions, .PayloadTypes(typeof(Receipt)) in a scenario.");
}
