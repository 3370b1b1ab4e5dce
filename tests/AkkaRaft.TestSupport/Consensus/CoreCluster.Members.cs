namespace AkkaRaft.TestSupport;

internal sealed partial class CoreCluster
{
    static readonly ClusterId Name = new("memory");
    static readonly GroupId Group = new("default");

    /// <summary>Appends a configuration without the checks of a membership change.</summary>
    public void Reconfigure(ClusterNode node, IEnumerable<int> voters)
    {
        var before = Oracles.Look(node);
        var id = new EntryId(node.State.Log.Last.Index.Next, node.State.Term);
        var effects = new Effects();
        LeaderReplication.Append(node.State, [new ConfigurationEntry(id, Entries.Epoch + node.Clock, Entries.Voters(voters))], effects);
        foreach (var effect in effects.All) Carry(node, effect);
        Oracles.Compare(node, before);
        Apply(node);
    }

    public void Change(ClusterNode node, ChangeMembership request) => Step(node, request);

    /// <summary>A message for another storage, or from an older one than the receiver's log names (B71).</summary>
    public bool IsOfStranger(ClusterNode node, SentMessage envelope)
    {
        if (node.Storage is not { } own || envelope.FromStorage is not { } from) return false;
        var rule = new PeerAdmission(new NodeIdentity(Name, Group, node.Id, own, node.FirstConfiguration), "memory");
        rule.Follow(node.State.Configurations.EffectiveIndex, node.State.Configuration);
        return rule.Of(new PeerHeader(Name, Group, node.Id, this[envelope.From].Id, from, "", Incarnation: 0, InitialMembers: 0)
            { ToStorage = envelope.ToStorage, Configuration = envelope.Configuration }).Dropped is not null;
    }

    public void Wipe(ClusterNode node)
    {
        Crash(node);
        node.Wipe();
    }
}
