using System.IO.Hashing;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Decides whether a command repeats the one that an idempotency key was stored with.</summary>
/// <remarks>
/// It hashes the canonical form, so the order of a dictionary or set does not matter. That form depends on the members
/// of the types, so after a deployment has changed them, only the type is compared. A false mismatch would be the worse
/// error: its caller would take a new key, and pay twice.
/// </remarks>
internal sealed class CommandFingerprints(IPayloadCodec codec, ReplicatedState state)
{
    readonly Dictionary<Type, (ulong[] Names, ulong Contracts, ulong Bare)> _types = [];

    /// <summary>Call it before the handler runs, which may change the object.</summary>
    /// <exception cref="PayloadUnwritableException">The command cannot be serialized again.</exception>
    public Proto.CommandFingerprint Of(object command, IdempotentPayload sent)
    {
        var (names, contracts, bare) = Describe(command.GetType());
        var bytes = codec.Normalized(command);
        // JSON can still be compared after an assembly was renamed, unless it names a type, as in "Order, Shop".
        if (sent.Command.SerializerId == JsonPayloadSerializer.Id
            && WithoutTypeName(bytes, command) is var members && members.Span.IndexOf(", "u8) < 0)
            (contracts, bytes) = (bare, members);
        return new() { Names = { names }, Contracts = contracts, Value = Hash(bytes), Supplied = sent.Fingerprint };
    }

    /// <exception cref="PayloadUnwritableException">The command cannot be serialized again.</exception>
    /// <exception cref="PayloadUnreadableException">The command cannot be decoded again.</exception>
    public bool Match(Proto.CommandFingerprint first, object repeat, IdempotentPayload sent)
    {
        var (names, contracts, bare) = Describe(repeat.GetType());
        if (!names.Concat(NamesInOtherAssemblies(repeat.GetType())).Any(first.Names.Contains)) return false;
        // A caller supplies a fingerprint because the values of its attempts differ. If only one attempt has it, a
        // deployment came between them, and there is nothing to compare.
        if (first.Supplied != 0 || sent.Fingerprint != 0)
            return first.Supplied == sent.Fingerprint || first.Supplied == 0 || sent.Fingerprint == 0;
        if (first.Contracts != contracts && first.Contracts != bare) return true;
        // The value proves nothing if it changes with each decoding: a member that an older client lacks may start at
        // random.
        var normalized = codec.Normalized(repeat);
        var value = Hash(normalized);
        return first.Value == value || first.Value == Hash(codec.Canonical(repeat))
            || (first.Contracts == bare && first.Value == Hash(WithoutTypeName(normalized, repeat)))
            || Hash(codec.Normalized(codec.Decode(sent.Command))) != value;
    }

    // A renamed type has its former names too, so the builds before and after the renaming have one in common. The
    // names without an assembly do the same for a renamed assembly.
    (ulong[] Names, ulong Contracts, ulong Bare) Describe(Type type) => _types.TryGetValue(type, out var known) ? known
        : _types[type] = ([.. codec.NamesOf(type).Union(codec.NamesOf(type).Select(MovedTypes.BareName)).Select(Hash)],
            ComparableState.ContractsOf(codec, [type], []), ContractsWithoutAssemblies(type));

    // The canonical form of an application's type is an object whose only property has the name of that type.
    static ReadOnlyMemory<byte> WithoutTypeName(ReadOnlyMemory<byte> canonical, object command) =>
        PlainTypes.IsPlain(command.GetType()) ? canonical : canonical[(canonical.Span.IndexOf((byte)':') + 1)..];

    ulong ContractsWithoutAssemblies(Type type) => Hash(string.Join('\n', codec.ShapesOf([type])
        .Select(shape => $"{MovedTypes.BareName(shape.Key)}: {string.Join(' ', shape.Value)}")
        .Order(StringComparer.Ordinal)));

    // A key of format 6 has only names with an assembly. The group's agreement remembers what those were.
    IEnumerable<ulong> NamesInOtherAssemblies(Type type) => (state.Agreed ?? Capabilities.None).Commands
        .Where(name => MovedTypes.IsAmong(name, codec.NamesOf(type))).Select(Hash);

    static ulong Hash(string name) => Hash(Encoding.UTF8.GetBytes(name));

    static ulong Hash(ReadOnlyMemory<byte> bytes) => XxHash3.HashToUInt64(bytes.Span);
}
