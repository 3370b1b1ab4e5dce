using System.IO.Hashing;

namespace AkkaRaft.Node;

/// <summary>
/// The digests that the log keeps for <see cref="ReplayCheck"/>. Hashing a large state takes longer than recovering it,
/// so its digest names the build, and a replay verifies it only if the code has changed.
/// </summary>
internal sealed class ReplayDigests(Type machine, MachineTypes types)
{
    /// <summary>A state of up to this many rows is hashed in about a tenth of a second.</summary>
    public const int SmallState = 10_000;

    ulong Id => MachineBuild.Identify(machine);

    public StateDigest DigestOf(DigestReply all) =>
        new(ContractsOf(all.Contracts), all.Rows, all.Hashes[0], all.Rows > SmallState ? Id : 0);

    /// <summary>
    /// The contracts of a stored digest. The application's own checksum has no types that would show that it covers a
    /// new field, so any change of the machine's version, commands or types makes it incomparable.
    /// </summary>
    public ulong ContractsOf(ulong ofState) => !types.Machine.HasChecksum ? ofState
        : XxHash3.HashToUInt64(Google.Protobuf.MessageExtensions.ToByteArray(
            Serialization.EntryFormat.Write(types.Capabilities)), (long)ofState);

    /// <summary>Whether it is the digest of a large state that this very build has computed.</summary>
    public bool IsExempt(StateDigest digest) => digest.Build != 0 && digest.Build == Id;
}
