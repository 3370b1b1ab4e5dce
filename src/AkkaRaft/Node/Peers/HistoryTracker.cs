using Akka.Actor;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Keeps <see cref="PeerAdmission"/> and <see cref="PeerLinks"/> in step with the core's configuration, and stores the
/// node's <em>history</em>: the epoch of the bootstrap or forced recovery from which its data descends.
/// </summary>
internal sealed class HistoryTracker(NodeContext context, ActiveNode node, PeerLinks peers, PeerAdmission admission,
    StartupStep.Ready ready)
{
    Configuration? _followed;
    ulong? _durableHistory = ready.History;

    public void Start()
    {
        // During a repair, the part of the log that showed the history may be lost.
        if (ready.Recovered.Floor is not null) Store(ready.Basis!.Value.History);
        FollowConfiguration();
    }

    public void OnKept(HistoryKept kept) => _durableHistory = kept.History;

    /// <summary>
    /// An empty node adopts the history of the leader that replicates to it. The entries may not show it, since a
    /// recovered group's log begins before the recovery. So the log journal stores the history ahead of the first
    /// entry. A snapshot goes to another store, and is dropped until the history is durable; the leader retries it.
    /// </summary>
    /// <returns>False if the message must be dropped.</returns>
    public bool AdoptHistory(PeerHeader leader, RaftMessage message)
    {
        if (message is not (AppendEntries or InstallSnapshot) || admission.HasData || admission.IsNamed) return true;
        Store(leader.RecoveryEpoch);
        return message is AppendEntries || _durableHistory == admission.History;
    }

    // History 0 needs no record: without a recovery, the configurations in the log show it.
    public void Store(ulong history)
    {
        if ((admission.History ?? 0) == history) return;
        admission.History = history;
        context.Children.LogJournal.Tell(new KeepHistory(history));
    }

    public void FollowConfiguration()
    {
        var state = node.State;
        if (!ReferenceEquals(_followed, state.Configuration))
        {
            _followed = state.Configuration;
            admission.Follow(state.Configurations.EffectiveIndex, _followed);
            peers.Follow(_followed, context.Now.Monotonic);
            // A recovered node is the only voter, and adopts its configuration's history. Larger configurations in its
            // log may belong to a history in which it had no part.
            var isSurvivor = _followed.Voters is [var only] && only.Id == context.Id && admission.IsNamed;
            if (isSurvivor && admission.History is not null && state.Repair is null) Store(_followed.RecoveryEpoch);
        }

        admission.HasData = state.Log.Last != EntryId.Zero || state.Repair is not null;
    }
}
