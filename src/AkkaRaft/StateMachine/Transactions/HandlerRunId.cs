using System.IO.Hashing;
using System.Runtime.InteropServices;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Identifies what a handler runs for, equally on every leader: one idempotency key, one request with all its
/// retries, one firing of a timer, the outcome of one outbox message, or one event. It has 55 bits, to fit the
/// <see cref="HandlerMarker"/>.
/// </summary>
internal static class HandlerRunId
{
    /// <summary>The pending steps of this build, or its trial.</summary>
    public const long Migration = (1L << 55) - 1;

    public static long Of(Proposal proposal) => proposal switch
    {
        { Command: { } command } when IdempotentPayload.In(command) is { Key: var key } =>
            Hash([4, (long)(ulong)(key >> 64),
                (long)((ulong)key ^ (KeyOwners.IsUser(proposal.KeyOwner) ? proposal.KeyOwner : 0))]),
        { Stamp: var (session, sequence, _) } => Hash([1, session.Value, sequence]),
        { Note: TimerFired fired } => Hash(
            [2, fired.SetAt.Value, fired.Due, (long)XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(fired.Name))]),
        { Note: DeliveryEnded ended } => Hash([3, ended.Message.Index, ended.Message.Ordinal]),
        { Note: ProjectionStep { Key: var key, To: var to } } =>
            Hash([7, to.Offset, to.Handled, Hash(key.Name), Hash(key.Journal)]),
        _ => Hash([5, proposal.Command!.Checksum, proposal.Command.Size]) & ~1L,
    };

    /// <summary>Identifies the decoding and indexing of a row in the background.</summary>
    public static long OfRow(Storage.Row row) =>
        Hash([6, (long)XxHash3.HashToUInt64(row.Key), (long)XxHash3.HashToUInt64(row.Value.Span)]);

    /// <summary>Identifies a command's type before it is decoded; 0 if its serializer does not name types.</summary>
    public static long OfType(string manifest) => manifest.Length == 0 ? 0 : (long)XxHash3.HashToUInt64(
        MemoryMarshal.AsBytes(TypeNames.CurrentIn(ExtendedJson.Unmarked(manifest)).AsSpan()));

    /// <summary>
    /// Whether the run is repeated after a crash. A command without a key or a session is not: only a leader that hangs
    /// hands it back to its client. Its id stands for all equal commands, which no kill from outside may blame.
    /// </summary>
    public static bool OutlivesCrash(long id) => (id & 1) == 1;

    static long Hash(string text) => (long)XxHash3.HashToUInt64(MemoryMarshal.AsBytes(text.AsSpan()));

    static long Hash(ReadOnlySpan<long> parts) => (long)(XxHash3.HashToUInt64(MemoryMarshal.AsBytes(parts)) >> 9) | 1;
}
