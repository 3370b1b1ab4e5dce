using AkkaRaft.Serialization;

namespace AkkaRaft.Node;

/// <summary>What the members' state machines can do together (<see cref="Agreement"/>).</summary>
internal sealed partial class RaftNode
{
    Agreement? _agreement;

    /// <summary>From this format on, the log records what the members agree on.</summary>
    bool Agrees => _core!.State.LastMoment.Format >= Formats.Upgrades;

    /// <summary>A new leader knows earlier agreements once it has applied its first entry.</summary>
    bool KnowsTheLog => _core!.State is not { Leadership: { } leader } state || state.Applied >= leader.FirstIndex;

    void Agree()
    {
        if (_core!.State is not { Role: RaftRole.Leader } state) return;
        foreach (var member in _agreement!.Unheard(state.Configuration)) _peers!.Ask(member, Now.Monotonic, Self);
        if (!Agrees || HoldsRequests || !KnowsTheLog) return;
        if (_agreement.ToPropose(state.Configuration, state.Term) is { } gained)
            Step(new Propose([new Proposal(0, null) { Agreement = gained }]));
    }

    bool AwaitsAgreement => Agrees && !KnowsTheLog;

    /// <summary>An applied agreement is committed, so the group never returns to an older format.</summary>
    int SharedFormat => _agreement?.Agreed is null ? Formats.First : Formats.Upgrades;

    /// <summary>Rewrites the command so that members with other versions of the application read the same.</summary>
    (Payload? Command, string? WhyNot) ForAllMembers(Payload command, DecodedPayload decoded)
    {
        var (members, type) = (_core!.State.Configuration, decoded.Value.GetType());
        if (!_agreement!.Takes(type, members))
        {
            var whyNot = Agrees ? _agreement.WhyNot(type, members) : _agreement.WhyNotYet(type, members);
            if (whyNot is not null) return (null, whyNot);
        }

        if (!Agrees) return (_options.Codec.Rewrite(command, _core.State.LastMoment.Format), null);
        if (decoded.Unknown is [var unknown, ..]) return (null, _agreement.WhyNot(unknown, members));
        var readers = _agreement.ReadersIn(members);
        if (!decoded.IsOfOtherVersion && _options.Codec.AreAlike(type, readers))
        {
            // An entry must fit into a message: a command that is too long as JSON stays as it came.
            var rewritten = _options.Codec.Rewrite(command, Formats.Upgrades);
            return (Fits(rewritten) ? rewritten : command, null);
        }

        try
        {
            var written = _options.Codec.Encode(decoded.Value, readers);
            return Fits(written) ? (written, null) : (null,
                $"The command has {written.Bytes.Length} bytes in the form that nodes with both versions of the "
                + $"application read; max-command-size allows {_settings.MaxCommandSize}. This one was surely not "
                + "applied. Send less at a time, or try again when all nodes have one version.");
        }
        catch (PayloadUnwritableException unreadable)
        {
            return (null, _agreement.WhyNotThisOne(type, members, unreadable));
        }
    }

    bool Fits(Payload command) => command.Bytes.Length <= _settings.MaxCommandSize;

    string? WhyNotYet(Payload command) => Agrees ? _agreement!.WhyNotYet(command, _core!.State.Configuration) : null;
}
