namespace AkkaRaft.Node;

/// <summary>
/// Appends large commands as fragments, one command at a time and a few fragments at a time, so that small commands
/// can interleave. The command's own entry comes last, and only in the same term, so it is applied atomically.
/// </summary>
internal sealed class FragmentFeed(NodeContext context, ActiveNode node, ProposalQueue proposals, PendingWrites writes,
    ProposalBudget budget)
{
    const int MaxInFlight = 16;

    readonly Queue<Proposal> _commands = [];
    readonly Queue<LogIndex> _inFlight = [];
    int _offset;
    bool _awaitsAppend;

    int FragmentBytes => context.Settings.FragmentBytes;

    /// <summary>Whether a proposal does not fit into one entry.</summary>
    public bool Takes(Proposal proposal) =>
        proposal.Command?.Bytes.Length > context.Settings.MaxCommandSize && context.Settings.MaxPayloadSize > 0;

    public void Add(Proposal large) => _commands.Enqueue(large);

    public void Advance()
    {
        while (!_awaitsAppend && _commands.TryPeek(out var next) && proposals.MayPropose && HasRoom())
        {
            if (_offset < next.Command!.Bytes.Length)
            {
                ProposeFragment(next.Command.Bytes);
                continue;
            }

            _offset = 0;
            proposals.Add([_commands.Dequeue() with { Command = PayloadReference.To(next.Command) }], writes);
            proposals.Submit();
        }
    }

    /// <summary>Gives up the commands whose own entry is not appended.</summary>
    public List<Proposal> TakeAll()
    {
        List<Proposal> all = [.. _commands];
        _commands.Clear();
        return all;
    }

    void ProposeFragment(ReadOnlyMemory<byte> command)
    {
        var bytes = command.Slice(_offset, Math.Min(FragmentBytes, command.Length - _offset));
        _awaitsAppend = true;
        proposals.Propose([new Fragment(_offset, new Payload(0, "", bytes))], appended =>
        {
            _awaitsAppend = false;
            if (appended is not { } entry) return;
            _offset += bytes.Length;
            _inFlight.Enqueue(entry.Index);
        });
    }

    bool HasRoom()
    {
        var completed = LogIndex.Min(node.State.Applied, node.State.Log.Durable);
        while (_inFlight.TryPeek(out var oldest) && oldest <= completed) _inFlight.Dequeue();
        return _inFlight.Count < Math.Min(budget.Fragments(FragmentBytes), MaxInFlight);
    }
}
