using AkkaRaft.Serialization;

namespace AkkaRaft.Node;

/// <summary>
/// Tracks the capabilities that all members share. A node without a handler for a committed command stops, so a newer
/// leader must not propose what other members cannot apply. A log entry, the agreement, records the shared capabilities
/// (command types and version), which hold from then on.
/// </summary>
internal sealed class Agreement(NodeId me, MachineTypes mine)
{
    // From each peer's handshake. Null for a release that announces none.
    readonly Dictionary<NodeId, (ulong Incarnation, Capabilities? Capabilities, ulong Build, BuildState State)>
        _announced = [];

    // A cache for Accepts.
    readonly HashSet<Type> _accepted = [];

    Configuration? _members;
    Capabilities? _readers;
    Term _evaluatedIn = Term.Zero;

    // The agreement in this build's names. Agreed has the names of the log.
    Capabilities? _agreed;
    (Term Term, Capabilities Gained) _proposed = (Term.Zero, Capabilities.None);

    public Capabilities Mine => mine.Capabilities;

    /// <inheritdoc cref="Handshake.Build" />
    public ulong Build { get; init; }

    /// <inheritdoc cref="StateMachine.MachineDefinition.TransactionsSince" />
    public int? TransactionsSince => mine.Machine.TransactionsSince;

    public bool HasMigration => mine.Machine.HasMigration;

    /// <summary>The agreement as of the last applied entry.</summary>
    public Capabilities? Agreed
    {
        get;
        set
        {
            if (ReferenceEquals(field, value)) return;
            (field, _agreed) = (value, InOwnNames(value));
            ClearCaches();
        }
    }

    /// <summary>As of the last applied entry. A new group is transactional before its first agreement.</summary>
    public bool IsTransactional { get; set; }

    /// <summary>Whether this build runs its handlers on the leader at the group's version.</summary>
    public bool HandlersRunOnLeader => TransactionsSince <= Version;

    /// <summary>The version of the state machine that the group has agreed on.</summary>
    public int Version => _agreed?.Version ?? 1;

    /// <summary>Takes over what the state machine has applied or restored.</summary>
    public void Adopt(Capabilities? agreed, bool isTransactional)
    {
        Agreed = agreed;
        IsTransactional = isTransactional;
    }

    public void OnHandshake(PeerHeader from, Capabilities? capabilities, ulong build = 0, BuildState state = default)
    {
        _announced[from.From] = (from.Incarnation, InOwnNames(capabilities), build, state);
        ClearCaches();
    }

    /// <summary>After a restart, a node may run another release, and its handshake may be lost or late.</summary>
    public void OnMessage(PeerHeader from)
    {
        if (!_announced.TryGetValue(from.From, out var known) || known.Incarnation == from.Incarnation) return;
        _announced.Remove(from.From);
        ClearCaches();
    }

    public Capabilities? AnnouncedBy(NodeId node) =>
        node == me ? Mine : _announced.GetValueOrDefault(node).Capabilities;

    /// <summary>What a peer has last reported, even if it has died since; null without its handshake.</summary>
    public BuildState? StateOf(NodeId peer) => _announced.TryGetValue(peer, out var known) ? known.State : null;

    /// <summary>Whether a member has announced the same code, types and indexes as this node has.</summary>
    public bool RunsThisBuild(NodeId node) => node == me || (_announced.TryGetValue(node, out var known)
        && known.Build == Build && ReferenceEquals(known.Capabilities, Mine));

    /// <summary>Members whose handshake has not arrived since they started.</summary>
    public IEnumerable<NodeId> Unannounced(Configuration members) =>
        members.Members.Select(member => member.Id).Where(id => id != me && !_announced.ContainsKey(id));

    /// <summary>The shared capabilities, if they exceed the agreement. Returned once per term.</summary>
    public Capabilities? ToPropose(Configuration members, Term term, int maxVersion = int.MaxValue)
    {
        // Runs at each tick, so the result is kept.
        UseConfiguration(members);
        if (_evaluatedIn == term) return null;
        _evaluatedIn = term;
        if (SharedBy(members) is not { } common) return null;
        common = common with { Version = Math.Min(common.Version, maxVersion) };
        if (Agreed is not null && common.IsWithin(Agreed)) return null;
        if (_proposed.Term == term && common.IsWithin(_proposed.Gained)) return null;
        _proposed = (term, common);
        return common;
    }

    /// <summary>What all members have announced; null while a handshake is missing.</summary>
    Capabilities? SharedBy(Configuration members) => members.Members.Aggregate((Capabilities?)Mine,
        (all, member) => AnnouncedBy(member.Id) is { } known ? all?.Intersect(known) : null);

    /// <summary>What all members can read. Without a member's handshake, the agreement counts.</summary>
    public Capabilities ReadersIn(Configuration members)
    {
        UseConfiguration(members);
        return _readers ??= members.Members.Select(member => AnnouncedBy(member.Id) ?? _agreed).OfType<Capabilities>()
            .Aggregate(Mine, (all, one) => all.Intersect(one));
    }

    public bool Accepts(Type type, Configuration members)
    {
        UseConfiguration(members);
        if (_accepted.Contains(type)) return true;
        return IsAgreedOn(type) && !members.Members.Any(member => IsKnownToLack(member.Id, type))
            && _accepted.Add(type);
    }

    /// <summary>Why the type is refused; null if all know it by now, so that an agreement can precede it.</summary>
    public string? WhyNot(Type type, Configuration members)
    {
        var needsAll = !IsAgreedOn(type);
        List<string> lacking = [.. members.Members.Select(member => member.Id)
            .Where(id => IsKnownToLack(id, type) || (needsAll && AnnouncedBy(id) is null))
            .Select(id => Lack(id, type))];
        return lacking.Count == 0 ? null
            : $"The group does not take commands of type {type} yet: {string.Join(", ", lacking)}. This one was "
              + "definitely not applied, because such a node would stop at it. Update these nodes, or remove them; "
              + "then the group takes such commands by itself.";
    }

    /// <summary>Why an older leader refuses a command of a newer application; null if no member knows it.</summary>
    public string? WhyNotYet(Payload command, Configuration members)
    {
        var name = TypeNames.CurrentIn(command.Manifest);
        var lacking = Lacking(members, known => known.Commands.Contains(name));
        if (lacking.Count == members.Members.Length) return null;
        if (lacking.Count > 0) return NotYet($"commands of type {name}", "has no handler for it", lacking);

        // All members know the type, but the client has another version of it than this node.
        var older = Lacking(members, known => !known.MembersOf(name).SetEquals(Mine.MembersOf(name)));
        return older.Count == members.Members.Length ? null
            : NotYet($"this version of {name}", "has another one", older);
    }

    /// <summary>Why a deterministic group refuses idempotency keys for now; null if no member would switch.</summary>
    public string? WhyNotIdempotentYet(Configuration members) =>
        !Mine.IsTransactional && Lacking(members, known => known.IsTransactional).Count == members.Members.Length ? null
        : "The group does not take idempotency keys yet: it has not switched to transactions. This command was "
        + "definitely not applied. Retry when all nodes run the TransactionalStateMachine; the leader's status says "
        + "what the switch waits for.";

    /// <summary>The error for a command with a member whose value this node would drop.</summary>
    public string WhyNot(UnknownMember member, Configuration members)
    {
        var lacking = Lacking(members, known => known.MembersOf(member.Type).Contains(member.Name));
        return $"{WhyNot(member, string.Join(", ", lacking.Select(node => $"node {node}")))} This command was "
            + "definitely not applied.";
    }

    public static string WhyNot(UnknownMember member, string nodes) =>
        $"\"{member.Name}\" of {member.Type} has a value that {nodes} would drop, because the type there has no such "
        + "member. If the member is new, update the application there; if it was removed, write "
        + $"[Removed(\"{member.Name}\")] before the type there.";

    List<NodeId> Lacking(Configuration members, Func<Capabilities, bool> knows) =>
        [.. members.Members.Select(member => member.Id).Where(id => AnnouncedBy(id) is not { } known || !knows(known))];

    static string NotYet(string what, string because, List<NodeId> lacking) =>
        $"The group does not take {what} yet: {string.Join(", ", lacking.Select(node => $"node {node} {because}"))}. "
        + "This command was definitely not applied. Update these nodes, or remove them; then the group takes such "
        + "commands by itself.";

    /// <summary>Describes the capabilities of the newest members that the group cannot use yet.</summary>
    public IEnumerable<string> Blocked(Configuration members)
    {
        var newest = members.Members.Select(member => AnnouncedBy(member.Id)).OfType<Capabilities>()
            .Aggregate(Mine, (all, one) => all.With(one));
        // In a transactional group a command waits for no member: the leadership moves to one that has its handler.
        foreach (var command in newest.Commands.Where(command => !IsTransactional
            && _agreed?.Commands.Contains(command) != true))
        {
            if (Waiting(members, known => known.Commands.Contains(command)) is { } waiting)
                yield return $"commands of type {command} wait for {waiting}";
        }

        if (newest.Version > Version && Waiting(members, known => known.Version >= newest.Version) is { } older)
            yield return $"version {newest.Version} of the state machine waits for {older}";
    }

    string? Waiting(Configuration members, Func<Capabilities, bool> can)
    {
        var lacking = Lacking(members, can);
        return lacking.Count == 0 ? null : $"{(lacking.Count == 1 ? "node" : "nodes")} {string.Join(", ", lacking)}";
    }

    /// <summary>The error for one command that cannot be encoded for all, although its type is accepted.</summary>
    public string WhyNotThisOne(Type type, Configuration members, PayloadUnwritableException unreadable)
    {
        var others = Lacking(members,
            known => Mine.Members.All(inside => known.MembersOf(inside.Key).SetEquals(inside.Value)));
        var why = UserErrors.MessageOf(unreadable.InnerException ?? unreadable);
        return $"{why}: {string.Join(", ", others.Select(id => $"node {id}"))}. This "
            + $"{type} was definitely not applied. When all nodes have one version, the group takes such commands by "
            + "itself.";
    }

    // The names of a type in a renamed assembly count as one.
    // Equal builds share one instance, so that they can be told apart by reference.
    Capabilities? InOwnNames(Capabilities? other)
    {
        if (other is not null) other = MovedTypes.Translate(other, Mine.Commands.Concat(Mine.Members.Keys));
        return Mine.Equals(other) ? Mine : other;
    }

    void UseConfiguration(Configuration members)
    {
        if (ReferenceEquals(members, _members)) return;
        _members = members;
        ClearCaches();
    }

    void ClearCaches()
    {
        _accepted.Clear();
        _readers = null;
        _evaluatedIn = Term.Zero;
    }

    // Before the first agreement, every type of version 1 counts as agreed.
    bool IsAgreedOn(Type type) =>
        mine.VersionOf(type) <= Version && (_agreed is null || mine.NamesOf(type).Any(_agreed.Commands.Contains));

    bool IsKnownToLack(NodeId node, Type type) =>
        AnnouncedBy(node) is { } known
        && (!mine.NamesOf(type).Any(known.Commands.Contains) || known.Version < mine.VersionOf(type));

    string Lack(NodeId node, Type type)
    {
        if (AnnouncedBy(node) is not { } known) return $"node {node} has not said whether it has a handler for it";
        if (!mine.NamesOf(type).Any(known.Commands.Contains)) return $"node {node} has no handler for it";
        return $"node {node} has version {known.Version} of the state machine, and it needs {mine.VersionOf(type)}";
    }
}
