using System.IO.Hashing;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Decides whether a command repeats the one that an idempotency key was stored with.</summary>
/// <remarks>
/// It hashes the canonical form, so the order of a dictionary or set does not matter. That form depends on the members
/// of the types, so after a deployment has changed them, only the type is compared. A false mismatch would be the worse
/// error: its caller would take a new key, and pay twice.
/// </remarks>
internal sealed class CommandFingerprints(IPayloadCodec codec)
{
    readonly Dictionary<Type, (ulong[] Names, ulong Contracts)> _types = [];

    /// <summary>Call it before the handler runs, which may change the object.</summary>
    /// <exception cref="PayloadUnwritableException">The command cannot be serialized again.</exception>
    public Proto.CommandFingerprint Of(object command)
    {
        var (names, contracts) = Describe(command.GetType());
        return new()
            { Names = { names }, Contracts = contracts, Value = XxHash3.HashToUInt64(codec.Canonical(command).Span) };
    }

    // A renamed type has its former names too, so the builds before and after the renaming have one in common. The
    // value proves nothing if it changes with each decoding: a member that an older client lacks may start at random.
    public bool Match(Proto.CommandFingerprint first, Proto.CommandFingerprint repeat, Payload sent) =>
        first.Names.Any(repeat.Names.Contains) && (first.Contracts != repeat.Contracts || first.Value == repeat.Value
            || Of(codec.Decode(sent)).Value != repeat.Value);

    (ulong[] Names, ulong Contracts) Describe(Type type) => _types.TryGetValue(type, out var known) ? known
        : _types[type] = ([.. codec.NamesOf(type).Select(name => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(name)))],
            ComparableState.ContractsOf(codec, [type], []));
}
