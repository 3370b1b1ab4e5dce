using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Checks at startup that the stored commands can be applied, rather than stop at one later.</summary>
internal sealed class StoredCommands(MachineStarted machine, IPayloadCodec codec)
{
    readonly HashSet<Type> _types = [.. machine.CommandTypes];
    readonly Capabilities _mine = new MachineTypes(machine, codec).Capabilities;

    /// <summary>The first entry that cannot be applied, and what to do.</summary>
    public string? WhyNot(EntryList entries, Capabilities? agreed)
    {
        // Check the kind and the version first: an older release may not know the commands either.
        var kinds = Kinds(entries);
        var agreements = kinds.OfType<AgreementEntry>().Select(entry => entry.Gained).ToList();
        if (agreements.Exists(gained => gained.IsTransactional)
            && MachineKinds.WhyNot(machine.TransactionsSince, isTransactional: true, machine.Version) is { } noWayBack)
            return noWayBack;
        if (agreements.Find(gained => gained.Version > machine.Version) is { } newer)
        {
            return $"the group runs version {newer.Version} of its state machine, and this node has {machine.Version}. "
                + "Start a release of the application that has it";
        }

        if (kinds is [NoOpEntry { StatesMachineKind: true } first, ..]
            && MachineKinds.WhyNot(machine.TransactionsSince, first.IsTransactional, version: 1) is { } otherKind)
            return otherKind;

        var areAlike = IsAsBefore(agreements.Aggregate(agreed, (all, gained) => all?.With(gained) ?? gained));
        return Unfit(areAlike ? kinds : entries) is var (entry, why)
            ? $"entry {entry.Id} of the log cannot be applied: {why}"
            : null;
    }

    /// <summary>
    /// The last entry that the state machine could not apply. This node has a snapshot instead, but a new node would
    /// stop there.
    /// </summary>
    public LogIndex LastObsolete(EntryList entries, Capabilities? agreed) =>
        machine.TransactionsSince is not null && agreed is { IsTransactional: true } ? LastVersionStep(entries)
        : IsAsBefore(agreed) ? LogIndex.Zero
        : Unfit(entries.Reverse())?.Entry.Index ?? LogIndex.Zero;

    // Any build applies transactions. It may have dropped a version step, and the handlers from before the switch.
    static LogIndex LastVersionStep(EntryList entries) => entries.Landmarks()
        .LastOrDefault(entry => entry is AgreementEntry { Gained.Version: > 1 })?.Index ?? LogIndex.Zero;

    // Whether the agreed types match this node's. Then decoding one entry of each kind is enough.
    bool IsAsBefore(Capabilities? agreed) => agreed is not null && agreed.Commands.IsSubsetOf(_mine.Commands)
        && _mine.Members.All(type => agreed.MembersOf(type.Key).SetEquals(type.Value));

    /// <summary>The first entry, all agreements (on what all members support), and each kind's first command.</summary>
    static List<LogEntry> Kinds(EntryList entries)
    {
        List<LogEntry> kinds = [];
        HashSet<(int, string)> seen = [];
        (int, string)? last = null;
        foreach (var entry in entries.Landmarks())
        {
            if (entry is AgreementEntry or NoOpEntry { StatesMachineKind: true }) kinds.Add(entry);
            if (entry is not CommandEntry { Command: var command }) continue;
            var kind = (command.SerializerId, command.Manifest);
            if (kind != last && seen.Add(kind)) kinds.Add(entry);
            last = kind;
        }

        return kinds;
    }

    (CommandEntry Entry, string Why)? Unfit(IEnumerable<LogEntry> entries)
    {
        foreach (var entry in entries.OfType<CommandEntry>())
        {
            if (!entry.IsTransaction && WhyNot(entry.Command) is { } why) return (entry, why);
        }

        return null;
    }

    string? WhyNot(Payload command)
    {
        // The bytes of a large command are in other entries, or in the snapshot.
        if (PayloadReference.In(command) is { } large)
        {
            var name = TypeNames.CurrentIn(command.Manifest);
            return large.SerializerId != Serialization.Json.JsonPayloadSerializer.Id
                || command.Manifest.Split(TypeNames.Former).Any(one => MovedTypes.IsAmong(one, _mine.Commands))
                    ? null : NoHandler(name);
        }

        try
        {
            var type = codec.Decode(command).GetType();
            return _types.Contains(type) ? null : NoHandler(type.ToString());
        }
        catch (PayloadUnreadableException) when (
            !MovedTypes.IsAmong(TypeNames.CurrentIn(command.Manifest), _types.Select(TypeNames.Of)))
        {
            return NoHandler(TypeNames.CurrentIn(command.Manifest));
        }
        catch (PayloadUnreadableException unreadable)
        {
            return $"{unreadable.Message} Start the release of the application that wrote it, or fix the type";
        }
    }

    static string NoHandler(string type) =>
        $"the state machine has no handler for the command {type}. If it was renamed, write [Formerly(\"{type}\")] "
        + "before its new type. If it was removed, start the previous release, which still has it (Retire): when all "
        + "nodes have taken a snapshot after such entries, the next release may remove it";
}
