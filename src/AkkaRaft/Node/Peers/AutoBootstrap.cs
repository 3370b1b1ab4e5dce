using Akka.Actor;
using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Forms a new group from empty nodes. The first initial member proposes a first configuration (an "attempt"), and an
/// election begins once all initial members have accepted it. <c>AcceptedAttempts</c> has the safety rules.
/// </summary>
internal sealed class AutoBootstrap(NodeContext context, ActiveNode node, PeerAdmission admission,
    HistoryTracker history, StartupStep.Ready start)
{
    readonly StorageId _storage = start.Identity.Storage;
    readonly AcceptedAttempts _accepted = new(context.Id, start.Identity.Storage, start.Attempts);
    readonly BootstrapRounds _rounds = new(context.Settings.ToFirstConfiguration());

    int _durable = start.Attempts.Count;
    Configuration? _begun;
    bool _hasOtherMembers;

    /// <summary>Whether the node is empty, and has heard of no node with data.</summary>
    public bool IsNewGroup => TakesPart && _rounds.NodeWithData is null && !_accepted.HasLostMajority;

    public JoinReport Report
    {
        get
        {
            var state = node.State;
            var term = state.TermAndVote.DurableTerm;
            // A node repairs itself only after it had committed entries.
            var isCommitted = state.CommitIndex > LogIndex.Zero || state.Repair is not null;
            return isCommitted || state.Log.Durable > LogIndex.Zero
                ? new JoinReport(isCommitted ? JoinData.Committed : JoinData.Stored, admission.OwnHistory ?? 0, 0,
                    term)
                : MayAccept ? _accepted.Report(term)
                : new JoinReport(JoinData.Unavailable, 0, _durable, term);
        }
    }

    /// <summary>Describes what a non-member waits for.</summary>
    public string Waiting => !TakesPart ? "it waits for a leader to add it"
        : _rounds.NodeWithData is { } other ? $"node {other} has data of the group, so it waits for a leader to add it"
        : _accepted.HasLostMajority
            ? "a majority of the initial members lost their storage after this node had accepted a bootstrap with "
            + "them, and they may have acknowledged writes. Run recover on a node with data, or restore a backup; to "
            + "start without data, empty this node's folder"
        : _hasOtherMembers ? $"node {_rounds.First} has another list of initial members. Give all nodes the same "
            + context.Settings.PathOf(Settings.SettingKeys.Members)
        : _rounds.Missing.Where(id => id != context.Id).ToList() is { Count: > 0 } missing
            ? "no node is known to have data, and the first start needs all initial members, with auto-join on: it "
            + $"waits for {Phrase.Nodes(missing)}"
        : $"all initial members are empty, and node {_rounds.First} bootstraps the cluster";

    // A node that began as an initial member without auto-join stays one.
    bool TakesPart => context.Settings.AutoJoin && admission.InitialMembers == 0 && !admission.HasData;

    // Nothing of another cluster may be on its way into the node: no deferred message, no snapshot, no vote.
    bool MayAccept => TakesPart && _durable == _accepted.All.Count && _rounds.NodeWithData is null
        && node.State is { Deferred.Count: 0, IsInstalling: false, TermAndVote.IsVoteDurable: true };

    public void Start() => admission.Attempt = _accepted.Follows;

    public BootstrapOffer? OfferTo(NodeId peer) => TakesPart ? _rounds.OfferTo(peer) : null;

    public void OnProbe(JoinProbe probe)
    {
        if (!TakesPart) return;
        var (from, storage) = (probe.Header.From, probe.Header.FromStorage);
        _rounds.Hear(from, storage, probe.Report);
        _accepted.Hear(from, storage, probe.Report);
        if (probe.Offer is { } offer)
        {
            _hasOtherMembers = from != _rounds.First || !_rounds.Fits(offer.Attempt);
            if (!_hasOtherMembers) Accept(offer);
        }

        Advance();
    }

    public void OnStored(AttemptsStored stored)
    {
        _durable = stored.Count;
        Advance();
    }

    /// <summary>
    /// The first initial member begins an attempt. It listens for a while first: if all initial members have lost their
    /// storage, a later member with data is the only one that can tell.
    /// </summary>
    public void OnRound()
    {
        if (!TakesPart || context.Id != _rounds.First) return;
        _rounds.Hear(context.Id, _storage, Report);
        if (context.Now.Monotonic - node.ReadySince >= 2 * context.Settings.GreetingInterval)
            _rounds.TryBegin(context.Options.Entropy);
        if (_rounds.OfferTo(context.Id) is { } own) Accept(own);
    }

    void Accept(BootstrapOffer offer)
    {
        if (!MayAccept || !_accepted.TryAccept(offer)) return;
        context.Children.TermJournal.Tell(new StoreAttempts(_accepted.All));
        Advance();
    }

    /// <summary>The core campaigns for this node's attempt while that is complete, and the node follows it.</summary>
    void Advance()
    {
        if (!TakesPart) return;
        admission.Attempt = _accepted.Follows;
        _rounds.Hear(context.Id, _storage, Report);
        var complete = _rounds.Complete is { } all && all.Configuration.RecoveryEpoch == _accepted.Follows ? all : null;
        if (ReferenceEquals(_begun, complete?.Configuration)) return;
        _begun = complete?.Configuration;
        if (_begun is not null)
        {
            context.Log.Info("node {0}: all initial members are empty and agree: it bootstraps group {1} with {2}",
                context.Id, context.Settings.GroupId, string.Join(", ", _begun.Members));
            history.Store(_begun.RecoveryEpoch);
        }

        node.Step(complete ?? new Bootstrap(Configuration.Empty, Term.Zero));
    }
}
