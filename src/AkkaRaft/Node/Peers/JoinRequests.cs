using Akka.Event;
using AkkaRaft.Diagnostics;
using AkkaRaft.Settings;

namespace AkkaRaft.Node;

/// <summary>
/// The leader's side of auto-join. For each request it asks the <see cref="AutopilotPolicy"/> for one change. Nodes
/// repeat their requests until a leader replicates to them, so it needs no timer.
/// </summary>
internal sealed class JoinRequests(NodeContext context, ActiveNode node, PeerLinks peers, PeerAdmission admission,
    MembershipRequests members)
{
    /// <summary>A request expires after this many intervals between handshakes without a repeat.</summary>
    const int MissedRequests = 4;

    readonly Dictionary<NodeId, Request> _requests = [];

    // Permanent learners that this leader has removed to replace their storage.
    readonly HashSet<NodeId> _learners = [];

    AutopilotMemory _memory = AutopilotMemory.Empty;

    /// <returns>Why the node is not added; null if it is a member, or about to be one.</returns>
    public string? OnRequest(PeerHeader from)
    {
        var (state, now) = (node.State, context.Now.Monotonic);
        if (state.Configuration.Names(from.From, from.FromStorage)) return null;
        if (WhyNever(from) is { } never) return never;

        foreach (var (id, _) in _requests.Where(known => !IsOpen(known.Key, known.Value, now)).ToList())
            _requests.Remove(id);
        if (_requests.Count == 0) _memory = AutopilotMemory.Empty;
        var since = _requests.GetValueOrDefault(from.From) is { } before && before.Storage == from.FromStorage
            ? before.Since
            : now;
        if (_requests.Count < Configuration.MaxMembers || _requests.ContainsKey(from.From))
            _requests[from.From] = new Request(from.FromAddress, from.FromStorage, since, now);

        (var decision, _memory) = AutopilotPolicy.Decide(ViewAt(now), _memory,
            new AutopilotRules { ReplaceAfter = context.Settings.ReplaceAfter });
        if (decision.Step is not { } step) return decision.Reason;
        Apply(step, decision.Reason);
        return null;
    }

    string? WhyNever(PeerHeader from) =>
        !context.Settings.AutoJoin ? $"{context.Settings.PathOf(SettingKeys.AutoJoin)} is off there"
        : from.HasData && from.RecoveryEpoch != admission.OwnHistory
            ? "its data is of another history, as from before a recovery. Empty its folder to let it join"
        : node.State.Configuration.HasRemoved(from.FromStorage)
            ? "its storage was removed from the group. Stop it, or empty its folder to let it join again"
        : null;

    bool IsOpen(NodeId id, Request request, TimeSpan now) =>
        now - request.At <= MissedRequests * context.Settings.GreetingInterval
        && !node.State.Configuration.Names(id, request.Storage)
        && !node.State.Configuration.HasRemoved(request.Storage);

    AutopilotView ViewAt(TimeSpan now) => new()
    {
        Status = StatusReport.Of(node.State.Role, node.State, now, peers.HeardAt),
        Claims = _requests.ToImmutableSortedDictionary(known => known.Key, known =>
            new NodeClaim(known.Value.Address)
            {
                Storage = known.Value.Storage,
                Age = known.Value.At - known.Value.Since,
                IsLearner = _learners.Contains(known.Key),
            }),
        Now = now,
        SilentAfter = context.Settings.ElectionTimeoutMax,
    };

    void Apply(AutopilotStep step, string reason)
    {
        var before = node.State.Configuration;
        var added = step.Change.Learners.FirstOrDefault(learner => before.Find(learner.Id) is null);
        members.Change(step.Change.Voters, step.Change.Learners,
            added is null ? null : (added.Id, _requests[added.Id].Storage));
        // The core refuses a change while another one is in progress. The next request tries again.
        if (ReferenceEquals(before, node.State.Configuration)) return;
        context.Log.Info("node {0}: auto-join {1}: {2}", context.Id, step.What, reason);
        _learners.UnionWith(before.Learners.Where(learner => !learner.PromoteWhenCaughtUp)
            .Select(learner => learner.Id));
        _learners.RemoveWhere(id => node.State.Configuration.Find(id) is not null);
    }

    sealed record Request(string Address, StorageId Storage, TimeSpan Since, TimeSpan At);
}
