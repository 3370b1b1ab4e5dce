using AkkaRaft.Node;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>A machine's state as text. Comparable only if <c>Contracts</c> (its stored types) are equal.</summary>
internal readonly record struct Fingerprint(string State, ulong Contracts = 0)
{
    public bool DiffersFrom(Fingerprint? other) =>
        other is { } known && known.Contracts == Contracts && known.State != State;

    public override string ToString() => State;
}

/// <summary>Computes the values by which the simulation compares state machines.</summary>
internal static class Fingerprints
{
    /// <summary>The user's text, or the checksum that a real group compares; null if there is neither.</summary>
    public static Fingerprint? Of(SimulatedNode node, ClusterOptions options)
    {
        try
        {
            return node.Machine is { } machine ? Of(machine, PayloadCodec.Get(node.Host!.System!), options) : null;
        }
        catch (Exception unreadable) when (unreadable is IOException or InvalidDataException
            && node.Machine?.Replica.Disk is not null)
        {
            // Its file is corrupt or closed, so the node is about to restart.
            return null;
        }
    }

    public static Fingerprint? Of(RaftStateMachine machine, IPayloadCodec codec, ClusterOptions options)
    {
        if (options.Fingerprint is { } of) return of(machine)?.ToString() is { } text ? new Fingerprint(text) : null;
        if (!(options.CompareSnapshots || machine.Definition.Checksum is not null || machine.Replica.HasTables)
            || machine.Replica.Compare() is not { } state) return null;
        var digest = Digester.Slices(new DigestReply(default, DigestRange.All(EntryId.Zero)), state, codec).Last()!;
        return new Fingerprint($"{digest.Rows} rows with the checksum {digest.Hashes[0]:x16}", digest.Contracts);
    }

    /// <summary>The client sessions and the rest of what the library replicates.</summary>
    /// <param name="machine">A started machine.</param>
    /// <param name="withResults">False if one build may have refused a command at which another one threw.</param>
    public static IEnumerable<object> OfSections(RaftStateMachine machine, bool withResults) =>
        SnapshotLayout.Capture(machine.Replicated).Select(object (message) =>
            !withResults && message is Serialization.Proto.SavedSession session
                ? (session.Id, session.LastActiveMs, session.LowestUnanswered,
                    string.Join(' ', session.Results.Select(result => (result.Sequence, result.Index))))
                : message);
}
