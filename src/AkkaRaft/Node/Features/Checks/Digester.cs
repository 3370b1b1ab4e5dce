using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Starts a hashing job, and cancels the last. Answered by <see cref="DigestMade"/>.</summary>
internal sealed record MakeDigest(DigestReply Empty, ComparableState State) : INoSerializationVerificationNeeded
{
    /// <summary>Whether it verifies this node's replay, and is not for a leader.</summary>
    public bool IsOfReplay { get; init; }
}

internal sealed record DigestMade(DigestReply Digest, TimeSpan Took, bool IsOfReplay)
    : INoSerializationVerificationNeeded;

/// <summary>
/// Hashes a captured state for <see cref="StateChecks"/>, which compares replicas. It runs concurrently with the state
/// machine, and in slices, because it shares its threads with other actors.
/// </summary>
internal sealed class Digester(IPayloadCodec codec, TimeProvider time) : UntypedActor
{
    const int RowsPerSlice = 256;

    IEnumerator<DigestReply?>? _job;
    MakeDigest? _asked;
    TimeSpan _took;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case MakeDigest make:
                (_asked, _job, _took) = (make, Slices(make.Empty, make.State, codec).GetEnumerator(), TimeSpan.Zero);
                Work(make);
                break;
            case Continue next when ReferenceEquals(next.With, _asked):
                Work(next.With);
                break;
            case FinishJournal:
                Context.Stop(Self);
                break;
        }
    }

    /// <summary>Yields null after each slice of rows, and finally the digest.</summary>
    public static IEnumerable<DigestReply?> Slices(DigestReply empty, ComparableState state, IPayloadCodec codec)
    {
        var (_, first, step, parts) = empty.Range;
        var (digest, hashes, position) = (empty, new ulong[parts], -1L);
        foreach (var row in state.Rows)
        {
            if (++position % RowsPerSlice == RowsPerSlice - 1) yield return null;
            if (position < first) continue;
            var part = (position - first) / step;
            if (part >= parts) break;
            if (position == first) digest = digest with { Table = row.Table, Key = row.Key.ToArray() };
            // Each row's hash covers its table and key, so a sum is enough.
            hashes[part] = unchecked(hashes[part] + row.Hash(codec, empty.Range.IsOfBytes));
        }

        yield return digest with { Contracts = state.Contracts, Rows = state.Count, Hashes = hashes };
    }

    [SuppressMessage("Design", "CA1031", Justification = "A row that cannot be read costs a check, not the node.")]
    void Work(MakeDigest asked)
    {
        var began = time.GetTimestamp();
        DigestReply? digest;
        try
        {
            digest = _job!.MoveNext() ? _job.Current : null;
        }
        catch (Exception cause)
        {
            digest = asked.Empty with { WhyNone = QuotedError.Short($"could not hash its state: {cause.Message}") };
        }

        _took += time.GetElapsedTime(began);
        if (digest is null)
        {
            Self.Tell(new Continue(asked));
            return;
        }

        (_asked, _job) = (null, null);
        Context.Parent.Tell(new DigestMade(digest, _took, asked.IsOfReplay));
    }

    sealed record Continue(MakeDigest With) : INoSerializationVerificationNeeded;
}
