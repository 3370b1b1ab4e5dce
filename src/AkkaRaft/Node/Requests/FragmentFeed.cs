namespace AkkaRaft.Node;

/// <summary>
/// Appends large commands as fragments, one command at a time and a few fragments at a time, so that small commands
/// pass between them. The command's own entry comes last, and only in the same term: so it is applied whole, or not at
/// all.
/// </summary>
internal sealed class FragmentFeed(NodeContext context, ActiveNode node)
{
    const int MaxInFlight = 16;

    readonly Queue<Proposal> _commands = [];
    readonly Queue<LogIndex> _inFlight = [];
    int _offset;

    int FragmentBytes => Math.Clamp(context.Settings.AppendMaxBytes - RaftSettings.EntryOverhead, 2048, 64 * 1024);

    /// <returns>The proposals that fit into one entry each; null if there are none.</returns>
    public Propose? TakeLarge(Propose gathered)
    {
        if (context.Settings.MaxPayloadSize == 0 || node.State.Role != RaftRole.Leader
            || !gathered.Proposals.Any(IsLarge)) return gathered;
        foreach (var large in gathered.Proposals.Where(IsLarge)) _commands.Enqueue(large);
        List<Proposal> small = [.. gathered.Proposals.Where(proposal => !IsLarge(proposal))];
        return small.Count == 0 ? null : new Propose(small);
    }

    /// <summary>Runs after a step, never within one.</summary>
    public void Settle()
    {
        while (_commands.TryPeek(out var next) && node.MayPropose && HasRoom())
        {
            var bytes = next.Command!.Bytes;
            if (_offset == bytes.Length)
            {
                _offset = 0;
                node.Step(new Propose([_commands.Dequeue() with { Command = PayloadReference.To(next.Command) }]));
                continue;
            }

            var part = new Fragment(_offset,
                new Payload(0, "", bytes.Slice(_offset, Math.Min(FragmentBytes, bytes.Length - _offset))));
            node.Propose(new Proposal { Note = part }, outcome =>
            {
                if (outcome is not ProposalAppended appended) return;
                _offset += part.Bytes.Bytes.Length;
                _inFlight.Enqueue(appended.Entry.Index);
            });
        }
    }

    public void OnLeadershipLost()
    {
        while (_commands.TryDequeue(out var lost)) node.Requests.OnRefused(lost.ProposalId, RequestRefusal.NotLeader);
        _inFlight.Clear();
        _offset = 0;
    }

    bool IsLarge(Proposal proposal) => proposal.Command?.Bytes.Length > context.Settings.MaxCommandSize;

    // Fragments count as pending bytes, and must leave room there for small commands.
    bool HasRoom()
    {
        var settled = LogIndex.Min(node.State.Applied, node.State.Log.Durable);
        while (_inFlight.TryPeek(out var oldest) && oldest <= settled) _inFlight.Dequeue();
        return _inFlight.Count < Math.Clamp(context.Settings.MaxPendingProposalBytes / 2 / FragmentBytes, 1,
            MaxInFlight);
    }
}
