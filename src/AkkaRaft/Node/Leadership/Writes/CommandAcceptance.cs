using AkkaRaft.Serialization;

namespace AkkaRaft.Node;

/// <summary>A command in the form in which it is proposed, or the reason why the group does not take it.</summary>
internal readonly record struct AcceptedCommand(Payload? Command, string? WhyNot)
{
    public static AcceptedCommand As(Payload command) => new(command, null);

    public static AcceptedCommand Not(string why) => new(null, why);
}

/// <summary>Decides whether the group takes a command now, given the builds that its members run.</summary>
internal sealed class CommandAcceptance(NodeContext context, ActiveNode node, Agreement agreement, Standby standby)
{
    Configuration Members => node.State.Configuration;

    int Largest => context.Settings.LargestRequest;

    /// <summary>Only the leader runs a transactional group's commands, and no other member ever reads them.</summary>
    public AcceptedCommand ForEvaluation(Payload command, DecodedPayload decoded)
    {
        var whyNot = WhyNoneServes() ?? WhyValueIsLost(decoded);
        return whyNot is null ? AcceptedCommand.As(command) : AcceptedCommand.Not(whyNot);
    }

    /// <summary>Rewrites the command so that members with other versions of the application read the same.</summary>
    public AcceptedCommand ForAllMembers(Payload command, DecodedPayload decoded)
    {
        var whyNot = WhyNoneServes() ?? WhyNotAgreed(decoded.Value.GetType()) ?? WhyValueIsLost(decoded);
        return whyNot is null ? Rewrite(command, decoded) : AcceptedCommand.Not(whyNot);
    }

    /// <inheritdoc cref="Agreement.WhyNotIdempotentYet" />
    public string? WhyNotIdempotentYet() => agreement.WhyNotIdempotentYet(Members);

    string? WhyNoneServes() => !node.Condition.IsStandby ? null
        : $"This command was definitely not applied. No node can serve, and the leader, node {context.Id}, is in "
            + $"standby, because {standby.WhyRefused}.";

    string? WhyValueIsLost(DecodedPayload decoded) =>
        decoded.Unknown is [var unknown, ..] ? agreement.WhyNot(unknown, Members) : null;

    string? WhyNotAgreed(Type type)
    {
        // In format 6, the first entry after the recovery of an empty log did not make a group transactional.
        if (agreement.HandlersRunOnLeader)
            return "The group is not transactional yet: it switches when all members are up. This command was "
                + "definitely not applied. Start the other members, or remove them.";
        if (agreement.Accepts(type, Members)) return null;
        if (agreement.WhyNot(type, Members) is { } lacking) return lacking;
        // All members know the type, so an agreement precedes the command, unless that waits for the next format.
        if (!FormatSwitch.IsPending(node.State)) return null;
        var why = FormatSwitch.HeldUp(node.State) ?? "it is switching to a newer format";
        return $"The group does not take commands of type {type} yet: {why}. This one was definitely not applied. "
            + "Try again.";
    }

    AcceptedCommand Rewrite(Payload command, DecodedPayload decoded)
    {
        var (codec, format) = (context.Options.Codec, node.State.LastMoment.Format);
        var type = decoded.Value.GetType();
        var readers = agreement.ReadersIn(Members);
        var areAlike = !decoded.IsOfOtherVersion && codec.AreAlike(type, readers, format);
        try
        {
            var written = areAlike ? codec.Rewrite(command, Largest) : codec.Encode(decoded.Value, readers, format);
            if (written.Bytes.Length <= Largest) return AcceptedCommand.As(written);
            return AcceptedCommand.Not(
                $"The command has {written.Bytes.Length} bytes in the form that all nodes read; the limit is "
                + $"{Largest}. This one was definitely not applied. Send less at a time, or try again when all nodes "
                + "have one version.");
        }
        catch (PayloadUnreadableException cause)
        {
            // Rewriting decodes the command again, and a converter that succeeded at admission may fail now.
            return AcceptedCommand.Not(cause.Message);
        }
        catch (PayloadUnwritableException unwritable) when (areAlike)
        {
            var why = UserErrors.MessageOf(unwritable.InnerException ?? unwritable);
            return AcceptedCommand.Not($"{why}. This {type} was definitely not applied.");
        }
        catch (PayloadUnwritableException unwritable)
        {
            return AcceptedCommand.Not(agreement.WhyNotThisOne(type, Members, unwritable));
        }
    }
}
